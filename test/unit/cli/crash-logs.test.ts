import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Container } from '../../../simulation/kubelets/container.ts'
import { answerForLog } from '../../../simulation/kubelets/container-log.ts'
import { printCrashes } from '../../../src/local/crash-logs.ts'
import { tellCrashes } from '../../../src/ports/crashes.ts'

const CRASH = {
  workload: 'StatefulSet shop/db',
  pod: 'shop/db-0',
  node: 'w-1',
  reason: 'Error',
  exitCode: 132,
  container: 'pg',
}
const COMMAND = '\n  kubectl logs db-0 -n shop -c pg --previous'
const status = (code: number, message: string) => [code, JSON.stringify({ kind: 'Status', code, message })] as const

async function printed(isTerminal: boolean, answer: (query: URLSearchParams) => readonly [number, string]) {
  const paths: string[] = []
  const server = createServer(({ url = '' }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://localhost')
    const [code, body] = answer(searchParams)
    paths.push(pathname)
    response.writeHead(code).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-logs-'))
  const cluster = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'insecure-skip-tls-verify': true,
  }
  const contexts = [{ name: 'lab', context: { cluster: 'lab', user: 'me' } }]
  const config = { clusters: [{ name: 'lab', cluster }], users: [{ name: 'me', user: {} }], contexts }
  await writeFile(join(folder, 'config'), JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }))
  const texts: string[] = []
  const stop = printCrashes((text) => texts.push(text), isTerminal)
  onTestFinished(() => Promise.all([stop(), server.close(), rm(folder, { recursive: true })]).then(() => undefined))
  const access = {
    kind: 'kubeconfig',
    path: join(folder, 'config'),
    context: 'lab',
    endpoints: [],
    namespace: 'x',
  } as const
  await tellCrashes([CRASH, { ...CRASH, pod: 'shop/db-1' }], access)
  return { texts, paths }
}

it('shows the end of the crashed run in a terminal, once and as plain text', async () => {
  const { texts, paths } = await printed(true, (query) => [
    200,
    `${query.get('previous')}\n\u001b[2JIllegal instruction\n`,
  ])

  expect(paths).toEqual(['/api/v1/namespaces/shop/pods/db-0/log'])
  expect(texts).toEqual([
    'shop/db crashed on w-1 (container pg, exit code 132). Its log ends with:\n  | true\n  | Illegal instruction',
  ])
})

/** The container enters `steps` states before the first request, and `drift` more after it. */
function kubeletAfter(steps: number, drift: number) {
  const container = new Container()
  const advance = (count: number) => Array.from({ length: count }, () => container.advance(10_000))
  container.start()
  advance(steps)
  const drifts = [drift]
  return (query: URLSearchParams) => {
    const report = container.report()
    const logOf = (run: number) => (report.state.running && run === report.restartCount ? '' : `crash ${run + 1}`)
    const { code, text } = answerForLog(report, query.has('previous'), logOf)
    advance(drifts.shift() ?? 0)
    return [code, text] as const
  }
}

it.each([
  ['before the first restart', 1, 0, 'crash 1'],
  ['while the container runs again', 2, 0, 'crash 1'],
  ['just after a repeated crash', 3, 0, 'crash 2'],
  ['during the back-off', 4, 0, 'crash 2'],
  ['if the container restarts between two requests', 1, 1, 'crash 1'],
])('shows the last crash %s', async (_, steps, drift, line) => {
  const { texts } = await printed(true, kubeletAfter(steps, drift))

  expect(texts.join()).toContain(`Its log ends with:\n  | ${line}`)
})

it.each([
  'unable to retrieve container logs for containerd://03d37df4',
  'failed to try resolving symlinks in path "/var/log/pods/shop_db-0/pg/1.log": no such file or directory',
])('does not take "%s" for the log', async (text) => {
  const { texts } = await printed(true, () => [200, text])

  expect(texts.join()).toContain(`could not read its log: ${text}`)
})

it('says so if the crashed run has printed nothing', async () => {
  expect((await printed(true, () => [200, ''])).texts.join()).toContain('Its log is empty')
})

it('prints only the command without a terminal', async () => {
  expect(await printed(false, () => [200, 'a secret'])).toEqual({
    paths: [],
    texts: [expect.stringContaining(COMMAND)],
  })
})

it('says why it cannot read the log', async () => {
  const { texts } = await printed(true, () => status(404, 'pods "db-0" not found'))

  expect(texts.join()).toMatch(/could not read its log: pods "db-0" not found/)
})

import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Connection } from '@temporalio/client'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { whyUnreachable } from '../../src/client/why-unreachable.ts'
import { type DevServer, WITHOUT_PROXY } from '../../src/local/dev-server.ts'
import { withSharedServer } from '../../src/local/shared-server.ts'
import { makeStatePrivate } from '../../src/local/state-folder.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'

let folder: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'noderoll-state-'))
  // As after `mkdir`, or on a mounted volume.
  chmodSync(folder, 0o755)
})
afterEach(() => rmSync(folder, { recursive: true }))

const withServer = <T>(act: (server: DevServer) => Promise<T>): Promise<T> =>
  withSharedServer({ folder, program: temporalCli, note: () => undefined }, act)

const openToOthers = (): string[] => readdirSync(folder).filter((name) => statSync(join(folder, name)).mode & 0o077)

async function statusOf(url: string, headers: Record<string, string>, body?: object): Promise<number> {
  const sent = request(url, { method: body ? 'POST' : 'GET', headers, agent: false }).end(JSON.stringify(body))
  const [response] = await once(sent, 'response')
  return response.resume().statusCode
}

it('the local server is closed to web pages and to other users, and its Web UI fetches no news', async () => {
  await withServer(async ({ port, uiHost, uiPort }) => {
    const connection = Connection.lazy({ address: `127.0.0.1:${port}`, channelArgs: WITHOUT_PROXY })
    const { clusters } = await connection.operatorService.listClusters({}).finally(() => connection.close())
    const workflows = `http://${clusters[0]?.httpAddress}/api/v1/namespaces/default/workflows`
    // With this type, a browser sends the request without a preflight.
    const fromPage = { 'content-type': 'text/plain', origin: 'https://page.example' }
    const start = { workflowType: { name: 'nothing' }, taskQueue: { name: 'none' }, requestId: 'one' }

    expect(await statusOf(`${workflows}/page`, fromPage, start)).toBe(403)
    expect(await statusOf(workflows, { host: 'page.example' })).toBe(403)
    const settings = await fetch(`http://${uiHost}:${uiPort}/api/v1/settings`)
    // The Web UI of an older CLI has neither news nor this setting.
    expect({ DisableNewsFetch: true, ...Object(await settings.json()) }).toMatchObject({ DisableNewsFetch: true })
    expect(openToOthers()).toEqual([])
  })
})

it('the Web UI leaves the address that every web page knows, and then keeps its own for the links', async ({
  skip,
}) => {
  if (process.platform !== 'linux' || process.env.WSL_DISTRO_NAME) skip('this system has only one loopback address')
  writeFileSync(join(folder, 'server.json'), JSON.stringify({ pid: 0, port: 0, uiPort: 0, clusterId: null }))

  const first = await withServer(async (server) => {
    expect(await whyUnreachable(`127.0.0.1:${server.uiPort}`)).toBe('connection refused')
    return server
  })

  expect(first.uiHost).toMatch(/^127\.[1-9]/)
  expect(await withServer(async ({ uiHost }) => uiHost)).toBe(first.uiHost)
})

it('starts for a user id without a name, as in a container of a CI system', async ({ skip }) => {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) skip('only root on Linux can change its user id')
  const program = join(folder, 'nameless')
  writeFileSync(program, `#!/bin/sh\nexec unshare --map-user=54321 '${await temporalCli()}' "$@"`, { mode: 0o700 })
  for (const name of ['USER', 'HOME']) vi.stubEnv(name, undefined)
  onTestFinished(() => void vi.unstubAllEnvs())

  await withSharedServer({ folder, program: async () => program, note: () => undefined }, async ({ port }) => {
    const connection = Connection.lazy({ address: `127.0.0.1:${port}`, channelArgs: WITHOUT_PROXY })
    const { namespaces } = await connection.workflowService.listNamespaces({}).finally(() => connection.close())

    expect(namespaces.map(({ namespaceInfo }) => namespaceInfo?.name)).toContain('default')
  })
})

it('closes the files of an older version to other users, and changes nothing else in the folder', () => {
  for (const name of ['temporal.db', 'worker.log', 'notes.txt']) {
    writeFileSync(join(folder, name), '')
    chmodSync(join(folder, name), 0o644)
  }

  makeStatePrivate(folder)

  expect(openToOthers()).toEqual(['notes.txt'])
  expect(statSync(folder).mode & 0o777).toBe(0o755)
})

it('refuses a program that another user has put into the state folder', ({ skip }) => {
  if (process.getuid?.() !== 0) skip('only root can give a file to another user')
  mkdirSync(join(folder, 'bin'))
  writeFileSync(join(folder, 'bin/temporal'), '', { mode: 0o755 })
  chownSync(join(folder, 'bin/temporal'), 4321, 4321)

  expect(() => makeStatePrivate(folder)).toThrow(/bin\/temporal: it belongs to another user; delete it/)
})

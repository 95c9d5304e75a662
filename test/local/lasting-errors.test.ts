import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { isAlive } from '../../src/local/processes.ts'
import { json, standIn, writeKubeconfig } from '../support/kubernetes/stand-in.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { waitUntil } from '../support/wait.ts'

async function commandsFor(server: string, user?: (folder: string) => object): Promise<CommandBed> {
  const commands = await CommandBed.open({
    TEMPORAL_CLI: await temporalCli(),
    NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
  })
  onTestFinished(() => commands.close())
  const { path } = await writeKubeconfig(commands.folder, { server, user: user?.(commands.folder) ?? {} })
  await commands.file('rollout.yaml', {
    cluster: 'prod',
    kubernetes: { kubeconfig: path },
    machines: { provider: 'simulated', url: server, cluster: 'prod' },
    pools: { worker: { offering: 'large' } },
  })
  return commands
}

it('plan downloads an answer that is too large only once', async () => {
  const huge = Buffer.concat(Array(129).fill(gzipSync(Buffer.alloc(2 ** 20))))
  const isOfNodes = (path: string): boolean => path.startsWith('/api/v1/nodes')
  const server = await standIn((path, outgoing) => {
    if (isOfNodes(path)) outgoing.writeHead(200, { 'content-encoding': 'gzip' }).end(huge)
    else if (path.includes('/configmaps/')) json(outgoing, { kind: 'Status' }, 404)
    else json(outgoing, { metadata: { name: 'one', uid: 'one', resourceVersion: '1' }, items: [], machines: [] })
  })
  onTestFinished(() => server.stop())
  const commands = await commandsFor(server.url)

  const plan = await commands.run(['plan', '--local'])

  expect(plan).toMatchObject({ code: 4, stderr: expect.stringContaining('larger than 128 MiB') })
  expect(server.requests.filter(({ path }) => isOfNodes(path))).toHaveLength(1)
})

it('plan starts a plugin that waits for a login only once, stops it, and prints the command to log in', async () => {
  const server = await standIn((_, outgoing) => json(outgoing, { machines: [] }))
  onTestFinished(() => server.stop())
  const prompt = 'Please visit the following URL in your browser: http://localhost:8000/secret'
  const commands = await commandsFor(server.url, (folder) => ({
    exec: { command: 'sh', args: ['-c', `echo $$ >> ${folder}/pids; echo ${prompt} >&2; exec sleep 100`] },
  }))

  const { code, stderr } = await commands.run(['plan', '--local'])

  expect(code).toBe(4)
  expect(stderr).toContain(`kubectl get nodes --kubeconfig ${commands.folder}/kubeconfig\n`)
  expect(stderr).not.toContain('secret')
  const pids = (await readFile(join(commands.folder, 'pids'), 'utf8')).trim().split('\n').map(Number)
  expect(pids).toHaveLength(1)
  await waitUntil(() => !pids.some(isAlive), { for: 'the end of the plugin' })
})

import { spawn } from 'node:child_process'
import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { embeddedApi } from '../../../demo/api.ts'
import { Cleanup } from '../../../demo/cleanup.ts'
import { azureMachines } from '../../../demo/machines.ts'
import { CLUSTER } from '../../../demo/world.ts'
import { ROOT } from '../../../scripts/install.mjs'
import { KubeApi } from '../../../simulation/kube-api.ts'
import { CommandProcess } from '../rollout/command.ts'
import { stopLocalServer, temporalCli } from '../rollout/local-commands.ts'
import { compileCache, compiled } from '../run/compiled.ts'
import { freePort } from '../run/ports.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { withDefaultPortAt } from '../temporal/default-port.ts'

/** A computer with `noderoll`, `temporal`, a kubeconfig and a login for the demo's Azure, but no access file. */
export interface Newcomer {
  readonly api: KubeApi
  save(name: string, text: string): Promise<void>
  start(line: string): CommandProcess
}

/** Call it inside a test. The cluster has two worker nodes, and no pods. */
export async function openNewcomer(): Promise<Newcomer> {
  const cleanup = new Cleanup()
  onTestFinished(() => cleanup.run())
  const [folder, home, port] = [await cleanup.folder(), await cleanup.folder(), await freePort()]
  const kubernetes = await embeddedApi(folder)
  cleanup.add(() => kubernetes.stop())
  const size = { cluster: CLUSTER, control: 1, workers: 2, fail: null }
  const { variables } = await azureMachines({ ...size, kubernetes: kubernetes.access, folder }, cleanup)
  const api = new KubeApi(kubernetes.access)
  cleanup.add(() => api.close())
  cleanup.add(() => stopLocalServer(home))
  await install(home, port)
  const save = (name: string, text: string): Promise<void> => writeFile(join(home, name), text)
  const env = {
    ...variables,
    ...(await compileCache()),
    ...withDefaultPortAt(port),
    HOME: home,
    PATH: `${home}/bin:${process.env.PATH}`,
    KUBECONFIG: kubernetes.kubeconfigFile,
    TEMPORAL_CLI: await temporalCli(),
    NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
  }
  const start = (line: string): CommandProcess => {
    const child = spawn('sh', ['-c', `exec ${line}`], { cwd: home, env })
    const command = new CommandProcess(child)
    command.write('')
    cleanup.add(async () => {
      child.kill('SIGKILL')
      await command.ended
    })
    return command
  }
  return { api, save, start }
}

/** Only the port of Temporal differs, because a developer's server may have the usual one. */
async function install(home: string, port: number): Promise<void> {
  const programs = {
    noderoll: `[ "$1" = worker ] && export TEMPORAL_ADDRESS=127.0.0.1:${port}
exec '${process.execPath}' '${await compiled('src/cli/main.ts')}' "$@"`,
    temporal: `[ "$1" = server ] && at='--port ${port} --headless' || at='--address 127.0.0.1:${port}'
exec "$TEMPORAL_CLI" "$@" $at`,
  }
  await mkdir(join(home, 'bin'))
  for (const [name, script] of Object.entries(programs)) {
    await writeFile(join(home, 'bin', name), `#!/bin/sh\n${script}`, { mode: 0o755 })
  }
  await symlink(join(ROOT, 'node_modules'), join(home, 'node_modules'))
}

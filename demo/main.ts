import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client, Connection } from '@temporalio/client'
import { DefaultLogger, NativeConnection, Runtime } from '@temporalio/worker'
import { EXIT } from '../src/cli/output/exit-codes.js'
import { createOutput } from '../src/cli/output/output.js'
import { exitCodeOf, sayError } from '../src/cli/output/say-error.js'
import { followRollout } from '../src/cli/session/follow-rollout.js'
import { NoderollClient } from '../src/client/noderoll-client.js'
import { workflowPage } from '../src/client/web-ui.js'
import { createWorker } from '../src/worker/create-worker.js'
import { noticeSettings } from '../test/support/notices/agents.js'
import { startTemporal } from '../test/support/temporal/temporal.js'
import { type DemoArguments, demoArguments, USAGE } from './arguments.js'
import { showNotice } from './notice.js'
import { CLUSTER, type DemoWorld, startDemoWorld } from './world.js'

const TASK_QUEUE = 'noderoll'

/** What the rollout changes. A demo without an entry changes the same as `simulated`. */
const CHANGES: Readonly<Partial<Record<DemoArguments['provider'] | 'patch', string>>> = {
  simulated: 'another size for all nodes, a bigger disk for workers',
  'azure-vmss': 'new workers of another size',
  ssh: 'a new version of etcd, the control plane, containerd and the kubelets',
  patch: 'a new kernel and openssl from apt, but not the new kubelet',
}

/** Starts Temporal, a cluster and a worker, then runs a rollout. Returns the exit code of the rollout. */
async function main({ keep, ...size }: DemoArguments): Promise<number> {
  const ends: (() => Promise<unknown>)[] = []
  const startedAt = performance.now()
  const say = (...lines: string[]) => {
    console.log(`${((performance.now() - startedAt) / 1000).toFixed(1).padStart(5)} s  ${lines.join('\n')}`)
  }
  try {
    Runtime.install({
      logger: new DefaultLogger('ERROR'),
      telemetryOptions: { logging: { forward: {} } },
      // Ctrl-C must not stop the worker. The progress display handles Ctrl-C, and the demo stops the worker at the end.
      shutdownSignals: [],
    })
    const temporal = await startTemporal({ ui: true })
    ends.push(() => temporal.stop())
    const world = await startDemoWorld({ ...size, control: 3, workers: 6 })
    ends.push(() => world.stop())
    say('Temporal and a cluster are up: 3 control nodes, 6 workers, workloads')

    const native = await NativeConnection.connect({ address: temporal.address })
    const connection = await Connection.connect({ address: temporal.address })
    const worker = await createWorker({
      connection: native,
      namespace: 'default',
      taskQueue: TASK_QUEUE,
      address: temporal.address,
      access: world.access,
      notices: size.notice ? noticeSettings({ cluster: CLUSTER, kubernetes: world.spec.kubernetes }) : [],
      shutdownGraceSeconds: 2,
    })
    const running = worker.run()
    ends.push(async () => {
      worker.shutdown()
      await running
      await connection.close()
      await native.close()
    })
    if (size.notice) {
      const uiUrl = `${temporal.uiUrl}`
      const code = await showNotice({ world, client: new Client({ connection }), uiUrl, ends, say })
      if (keep) await keepRunning(temporal.address, world, uiUrl)
      return code
    }
    const change =
      size.fail === 'canary' ? 'a bad size for the workers, one node first' : CHANGES[size.task ?? size.provider]
    say(`The worker is ready. The rollout brings ${change ?? CHANGES.simulated}`)

    const noderoll = new NoderollClient({ client: new Client({ connection }), taskQueue: TASK_QUEUE })
    const rollout = await noderoll.startRollout(world.spec, { by: 'npm run demo' })
    const webUi = workflowPage(`${temporal.uiUrl}`, 'default', rollout.workflowId)
    say("The rollout has started. Follow it in Temporal's Web UI:", webUi, '')
    const code = await end(() => followRollout(rollout, createOutput('text')))
    console.log()
    say(`The rollout ended with exit code ${code}`)
    if (keep && code !== EXIT.interrupted) await keepRunning(temporal.address, world, webUi)
    return code
  } catch (error) {
    console.error(sayError(error))
    return exitCodeOf(error)
  } finally {
    for (const stop of ends.reverse()) await stop()
  }
}

/**
 * Returns the exit code of the rollout. Prints an error instead of throwing it, because with `--keep`, the demo
 * continues after an error.
 */
async function end(follow: () => Promise<number>): Promise<number> {
  try {
    return await follow()
  } catch (error) {
    console.error(sayError(error))
    return exitCodeOf(error)
  }
}

/** Prints commands to try with kubectl, noderoll and Temporal's CLI, and waits for Ctrl-C. */
async function keepRunning(address: string, world: DemoWorld, webUi: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-demo-'))
  const spec = join(folder, 'rollout.json')
  await writeFile(spec, `${JSON.stringify(world.spec, null, 2)}\n`)
  const id = `cluster-rollout/${CLUSTER}`
  console.log(`
Everything keeps running until Ctrl-C. In another terminal:

  export TEMPORAL_ADDRESS=${address}
  export KUBECONFIG=${world.kubeconfigFile}
  export SPEC=${spec}

  kubectl get nodes
  npm run noderoll -- status --file $SPEC
  npm run noderoll -- plan --file $SPEC               # after a change in it
  npm run noderoll -- start --file $SPEC --watch

The same with the stock Temporal command:

  temporal workflow start --task-queue ${TASK_QUEUE} --type clusterRollout \\
    --fail-existing --workflow-id ${id} --input-file $SPEC
  temporal workflow query --workflow-id ${id} --name progress
  temporal workflow signal --workflow-id ${id} --name pause
  temporal workflow signal --workflow-id ${id} --name resume
  temporal workflow signal --workflow-id ${id} --name cancel

${webUi}`)
  await new Promise<void>((resolve) => {
    // Node.js ends a process that only waits for a promise. A timer keeps the process running.
    const alive = setInterval(() => undefined, 60_000)
    const stop = () => {
      clearInterval(alive)
      process.off('SIGINT', stop)
      resolve()
    }
    // Do not use `process.once`, because it removes the listener before it calls the listener. If no listener is left,
    // the library `signal-exit` ends the process on Ctrl-C.
    process.on('SIGINT', stop)
  })
  await rm(folder, { recursive: true, force: true })
}

async function run(args: readonly string[]): Promise<number> {
  let checked: DemoArguments
  try {
    checked = demoArguments(args)
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`)
    return EXIT.usage
  }
  if (!checked.help) return main(checked)
  console.log(USAGE)
  return EXIT.done
}

process.exitCode = await run(process.argv.slice(2))

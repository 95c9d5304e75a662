import { readFile } from 'node:fs/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Changes } from '../../simulation/changes.ts'
import { NODES } from '../support/kubernetes/bed.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import type { RolloutBed } from '../support/rollout/rollout-bed.ts'
import { freePort } from '../support/run/ports.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { withDefaultPortAt } from '../support/temporal/default-port.ts'

const POOLS = { worker: { offering: 'large' } }
const REFUSAL = 'noderoll runs on w-2, and could not continue after it has stopped this machine'
const WITH_OTHER_HOST_NAME = `import os from 'node:os'
  import { syncBuiltinESMExports } from 'node:module'
  os.hostname = () => 'elsewhere'
  syncBuiltinESMExports()`
const ACTIVITY_TASKS = 2

async function startWithThisComputerAs(bed: RolloutBed, name: string) {
  const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
  const bootId = (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim()
  const { systemUuid, ip: address } = cloud.machine(name)
  const ids = { bootId, machineId: 'a1', systemUuid: systemUuid ?? '', address }
  await kubelets.runOn([{ name, ids, booted: new Changes() }])
}

describeRollout('noderoll on one of the nodes', {}, (bed) => {
  async function commandsWith(env: Record<string, string>) {
    const commands = await CommandBed.open({
      ...withDefaultPortAt(await freePort()),
      TEMPORAL_CLI: await temporalCli(),
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      ...env,
    })
    onTestFinished(() => commands.close())
    await commands.file('rollout.yaml', bed.spec({ pools: POOLS }))
    return commands
  }

  async function pollers() {
    const request = { namespace: bed.namespace, taskQueue: { name: bed.taskQueue }, taskQueueType: ACTIVITY_TASKS }
    return (await bed.client.workflowService.describeTaskQueue(request)).pollers.map(({ identity }) => identity)
  }

  it('refuses to stop its own VM, and resizes the others with the printed option', async () => {
    await startWithThisComputerAs(bed, 'w-2')
    const commands = await commandsWith({ KUBERNETES_SERVICE_HOST: '' })

    const refused = await commands.run(['run', '--yes'])
    const said = (refused.stdout + refused.stderr).replace(/\s+/g, ' ')
    expect([refused.code, bed.acts()]).toEqual([3, []])
    expect(said).toContain(REFUSAL)
    expect(said).toContain('--skip-node w-2')

    expect(await commands.run(['run', '--yes', '--skip-node', 'w-2'])).toMatchObject({ code: 0 })
    expect(['w-1', 'w-2'].map((name) => bed.cluster.cloud.machine(name).offering)).toEqual(['large', 'small'])
  })

  it('refuses it as a shared worker, until one runs on another computer', async () => {
    await startWithThisComputerAs(bed, 'w-2')
    delete process.env.KUBERNETES_SERVICE_HOST
    await bed.startWorker()
    const plan = async () => (await bed.startType('planRollout', bed.spec({ pools: POOLS }))).result()

    expect(await plan()).toMatchObject({ refusals: [expect.stringContaining(REFUSAL)] })

    const { identity } = await bed.startWorkerProcess()
    await expect.poll(pollers, { timeout: 60_000 }).toContain(identity)
    expect(await plan()).toMatchObject({ refusals: [expect.stringContaining(REFUSAL)] })

    vi.stubEnv('NODE_OPTIONS', `--import=data:text/javascript,${encodeURIComponent(WITH_OTHER_HOST_NAME)}`)
    onTestFinished(() => void vi.unstubAllEnvs())
    await bed.startWorkerProcess()
    await expect.poll(plan, { timeout: 60_000 }).toMatchObject({ refusals: [] })
  })

  it('refuses nothing in a pod, which the drain moves away', async () => {
    await startWithThisComputerAs(bed, 'w-2')
    const commands = await commandsWith({ KUBERNETES_SERVICE_HOST: '127.0.0.1' })

    expect(await commands.run(['plan'])).toMatchObject({ code: 0 })
  })
})

// This needs its own task queue, because Temporal still lists the workers of earlier tests.
describeRollout('the only worker, on one of the nodes', {}, (bed) => {
  it('stops before the cordon if its own VM becomes part of a running rollout', async () => {
    await startWithThisComputerAs(bed, 'w-2')
    const exclude = (value: string | null) =>
      bed.kube.api.ok('PATCH', `${NODES}/w-2`, { metadata: { annotations: { 'noderoll.io/exclude': value } } })
    await exclude('true')
    bed.beforeStep = async (activity) => {
      if (activity === 'cordonNodes') await exclude(null)
    }
    delete process.env.KUBERNETES_SERVICE_HOST
    await bed.startWorker()

    const end = await bed.endOf(await bed.start(bed.spec({ pools: POOLS, preflight: { timeout: '2s' } })))

    expect(end).toMatchObject({ type: 'PreflightFailed', message: expect.stringContaining(REFUSAL) })
    expect(['w-1', 'w-2'].map((name) => bed.cluster.cloud.machine(name).offering)).toEqual(['large', 'small'])
    expect((await bed.node('w-2')).spec.unschedulable).toBeUndefined()
  })
})

import { expect, it } from 'vitest'
import { ScaleSetBed } from '../azure/scale-set-bed.ts'
import { markAsLeft, stopMachine } from '../rollout/batch-nodes.ts'
import { runWorkload } from '../rollout/batch-pods.ts'
import { describeRollout } from '../rollout/describe-rollout.ts'
import { crashingAfter, restartsOf, untilReadyInLoop } from '../rollout/pod-faults.ts'
import { makeNotReady } from '../rollout/story-world.ts'
import { beforeNth, DEPLOYMENTS, serving, setReady } from '../rollout/workloads.ts'
import { waitUntil } from '../wait.ts'
import { worldOf } from './bed-judge.ts'
import { asIfHealthy, harmBetween } from './harm.ts'
import { Judge } from './judge.ts'

describeRollout('the judge', { keepsWorker: true }, (bed) => {
  const untilServing = (app: string, count: number) =>
    waitUntil(async () => (await serving(bed.kube.api, app)).length === count, { for: `${count} pods of ${app}` })

  async function harmOf(act: () => Promise<unknown>, ...excused: string[]): Promise<string[]> {
    const before = await worldOf(bed)
    await act()
    return harmBetween(before, await worldOf(bed), new Set(excused))
  }

  async function breakApp(app: string, left = 0, node?: string): Promise<void> {
    await setReady(bed.kube.api, app, false, node)
    await untilServing(app, left)
  }

  it('notices a node that is not Ready, a stopped machine and a cordon that a rollout has left', async () => {
    await bed.startCluster({ workers: 5 })
    await makeNotReady(bed, 'w-4')

    const harm = await harmOf(async () => {
      await Promise.all([makeNotReady(bed, 'w-1', 'w-5'), stopMachine(bed, 'w-2'), markAsLeft(bed, 'w-3')])
    }, 'w-5')

    expect(harm).toEqual(['node w-1 is not Ready', 'the machine of w-2 is not running', 'node w-3 is still cordoned'])
    const now = await worldOf(bed)
    expect(harmBetween(asIfHealthy(now), now)).toContain('node w-4 is not Ready')
  })

  it('notices a new condition and its taint', async () => {
    const { kubelets } = await bed.startCluster({ workers: 2 })
    const fillDisk = (name: string) => {
      kubelets.script(name, { hasDiskPressure: true })
      return waitUntil(async () => JSON.stringify((await bed.node(name)).spec).includes('pressure'), {
        for: 'the taint',
      })
    }
    await fillDisk('w-1')

    expect(await harmOf(() => fillDisk('w-2'))).toEqual([
      'node w-2 has DiskPressure',
      'node w-2 has the taint node.kubernetes.io/disk-pressure',
    ])
  })

  it('notices a lost device and a lost static pod', async () => {
    const { kubelets } = await bed.startCluster({ control: 1, workers: 1 })
    const setGpus = async (count: number) => {
      kubelets.script('w-1', { devices: { 'example.com/gpu': count } })
      const has = async () => (await bed.node('w-1')).status.capacity['example.com/gpu'] === String(count)
      await waitUntil(has, { for: `${count} GPUs` })
    }
    await setGpus(2)

    const harm = await harmOf(async () => {
      await setGpus(1)
      await bed.kube.api.ok('DELETE', '/api/v1/namespaces/kube-system/pods/kube-scheduler-c-1', {
        gracePeriodSeconds: 0,
      })
    })

    expect(harm).toEqual(['node c-1 has lost kube-scheduler', 'node w-1 has lost example.com/gpu'])
  })

  it('accepts only a Ready instance of the same scale set as a replacement', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ blue: { capacity: 2 }, green: { capacity: 1 } })
    const before = await worldOf(bed)
    const harm = async () => harmBetween(before, await worldOf(bed))
    const untilInService = (names: string) =>
      waitUntil(
        async () =>
          `${(await worldOf(bed)).servers.flatMap(({ name, isReady }) => (isReady ? name : [])).sort()}` === names,
        { for: names },
      )
    const missing = ['deleted: blue000000; replacements in service: 0']

    azure.arm.scaleSets.deleteInstances('blue', [0])
    azure.arm.scaleSets.change('green', { capacity: 2 })
    await waitUntil(() => azure.arm.scaleSets.instances('blue').length === 1, { for: 'the deletion' })
    await untilInService('blue000001,green000000,green000001')
    expect(await harm()).toEqual(missing)

    azure.arm.scaleSets.change('blue', { capacity: 2 })
    await untilInService('blue000001,blue000002,green000000,green000001')
    expect(await harm()).toEqual([])

    await makeNotReady(bed, 'blue000002')
    expect(await harm()).toEqual(missing)
  })

  it.each(['Deployment', 'StatefulSet', 'DaemonSet'] as const)('notices a %s with fewer Ready pods', async (kind) => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, kind, 'app', { on: {}, replicas: 2, apart: true })

    expect(await harmOf(() => breakApp('app', 1, 'w-1'))).toEqual([`${kind} default/app has 1 Ready pods, and had 2`])
    expect(await harmOf(async () => undefined)).toEqual([])
    expect(await harmOf(() => breakApp('app'), 'app')).toEqual([])
  })

  it('notices a crash loop while its pod is Ready, also in a new workload, and accepts an old one', async () => {
    const { api } = bed.kube
    const { kubelets } = await bed.startCluster({ workers: 1 })
    await runWorkload(api, 'Deployment', 'web', { on: {} })

    const harm = await harmOf(async () => {
      await runWorkload(api, 'Deployment', 'new', { on: {}, annotations: crashingAfter(0), untilReady: false })
      kubelets.script('w-1', { crashingApps: { web: 2_000 } })
      await untilReadyInLoop(api, 'web')
    })

    expect(harm).toEqual([
      'Deployment default/new is new, and has 0 Ready pods',
      'Deployment default/web has 0 Ready pods, and had 1',
    ])
    expect(await harmOf(() => breakApp('web'))).toEqual([])
  })

  it('accepts one restart, and the restarts of boots', async () => {
    const { api } = bed.kube
    const { kubelets } = await bed.startCluster({ workers: 1 })
    await runWorkload(api, 'StatefulSet', 'db', { on: {} })
    const before = await worldOf(bed)

    for (const count of [1, 2, 3]) {
      if (count === 1) kubelets.crashOnce('db-0')
      else kubelets.reboot('w-1')
      await waitUntil(async () => (await serving(api, 'db')).map(restartsOf).includes(count), { for: 'the restart' })
      expect(harmBetween(before, await worldOf(bed))).toEqual([])
    }
  })

  it('accepts a workload that was scaled down or deleted', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 1 })
    for (const app of ['web', 'old']) await runWorkload(api, 'Deployment', app, { on: {}, replicas: 2 })

    const harm = await harmOf(async () => {
      await api.ok('PATCH', `${DEPLOYMENTS}/web`, { spec: { replicas: 1 } })
      await api.ok('DELETE', `${DEPLOYMENTS}/old`)
      await Promise.all([untilServing('web', 1), untilServing('old', 0)])
    })

    expect(harm).toEqual([])
  })

  const UNCHECKED = { pools: { worker: { offering: 'large' } }, workloads: { recovery: 'ignore' as const } }

  async function startWithApp(): Promise<void> {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    await runWorkload(bed.kube.api, 'DaemonSet', 'app', { on: {} })
  }

  it('objects to a rollout that another client has started, although the workload recovers afterwards', async () => {
    await startWithApp()
    beforeNth(bed, 'stopMachine', 1, () => breakApp('app'))
    const options = { taskQueue: bed.taskQueue, workflowId: 'by-hand', args: [bed.spec(UNCHECKED)] }

    await bed.endOf(await bed.client.workflow.start('clusterRollout', options))
    await setReady(bed.kube.api, 'app', true)
    await untilServing('app', 1)

    expect((await bed.judge?.verdict())?.message).toContain('DaemonSet default/app has 0 Ready pods, and had 1')
  })

  it.each([
    ['keeps the baseline of a cancelled rollout', 'cancel', expect.any(Error)],
    ['reads a new baseline after a finished change', 'resume', null],
  ])('%s', async (_, signal, verdict) => {
    await startWithApp()
    beforeNth(bed, 'takeLease', 1, () => bed.client.workflow.getHandle('cluster-rollout/prod').signal(signal))
    await bed.roll({ pools: UNCHECKED.pools })
    await breakApp('app')

    expect(await bed.roll(UNCHECKED)).toMatchObject({ result: { outcome: 'done' } })
    expect(await bed.judge?.verdict()).toEqual(verdict)
  })

  it('objects if it cannot read the cluster after the rollout', async () => {
    await startWithApp()
    const judge = new Judge(() => Promise.reject(new Error('no response')))

    await judge.untilSeen(bed.client, await bed.start(bed.spec({ pools: UNCHECKED.pools })))

    expect(await judge.objections()).toEqual(['the cluster could not be read (Error: no response)'])
  })
})

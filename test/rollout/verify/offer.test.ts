import { expect, it } from 'vitest'
import type { KubeletScript } from '../../../simulation/kubelets/kubelet-script.ts'
import { GPU } from '../../support/offers.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned, labelNodes } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { beforeNth, serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const REBOOT = { pools: { worker: {} }, reboot: true }
const SHORT = { verify: { timeout: '3s', settle: 0 } }
const DAEMON_SETS = '/apis/apps/v1/namespaces/default/daemonsets'
const [ONE, NONE] = [{ devices: { [GPU]: 1 } }, { devices: { [GPU]: 0 } }]

describeRollout('what a node offers after its restart', { keepsWorker: true }, (bed) => {
  const cordoned = async () => (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  const usableGpus = async () =>
    (await bed.nodes()).filter((node) => !isCordoned(node) && node.status.capacity[GPU] === '1').length

  function afterBoot(script: Partial<KubeletScript>, then?: (machine: string) => void): void {
    const boot = ({ machine }: { machine?: string | null }) => {
      bed.cluster.kubelets.script(machine ?? '', script)
      then?.(machine ?? '')
    }
    bed.cluster.cloud.onRequest({ call: 'start' }, boot, 'arrival')
  }

  async function start(workers: number, sizes = {}): Promise<void> {
    await bed.startCluster({ workers, ...sizes })
    await bed.startWorker()
  }

  async function startWithGpus(sizes = {}): Promise<void> {
    await start(2, sizes)
    for (const name of ['w-1', 'w-2']) bed.cluster.kubelets.script(name, ONE)
    await waitUntil(async () => (await usableGpus()) === 2, { for: 'the GPUs' })
  }

  it('B52 includes its GPU: the next node waits for a slow driver', async () => {
    await startWithGpus()
    const { kubelets } = bed.cluster
    afterBoot(NONE, (machine) => setTimeout(() => kubelets.script(machine, ONE), 2_000))
    const left: number[] = []
    bed.cluster.cloud.onRequest({ call: 'stop' }, async () => void left.push(await usableGpus()), 'arrival')

    expect([outcomeOf(await bed.roll(REBOOT)), left]).toEqual(['done', [1, 1]])
  })

  it('B52 a resize by CPUs and memory waits for a late GPU, and stops at a lost one', async () => {
    const offerings = [2, 4].map((cpu) => ({ name: `${cpu}cpu-4gib`, cpu, memoryMiB: 4096 }))
    await startWithGpus({ offerings, machine: { offering: '2cpu-4gib' } })
    const { kubelets } = bed.cluster
    afterBoot(NONE, (machine) => machine === 'w-1' && setTimeout(() => kubelets.script(machine, ONE), 2_000))
    const spec = { pools: { worker: { offering: '4cpu-4gib' } } }

    const late = sayEnd(await bed.roll({ ...spec, nodes: ['w-1'] }))
    expect([late, await usableGpus()]).toEqual([expect.stringMatching(/^done(?!.*nvidia)/s), 2])

    expect(sayEnd(await bed.roll({ ...spec, ...SHORT }))).toMatch(/^VerifyFailed.*w-2.*0 of nvidia.com\/gpu/s)
    expect(await cordoned()).toEqual(['w-2'])
  })

  it('B52, CKS-30 stops each retry at the node without its GPU, until the driver is repaired', async () => {
    await startWithGpus()
    afterBoot(NONE, (machine) => machine === 'w-2' && bed.cluster.kubelets.script(machine, ONE))

    for (const _attempt of [1, 2])
      expect(sayEnd(await bed.roll({ ...REBOOT, ...SHORT }))).toMatch(/^VerifyFailed.*w-1.*0 of nvidia.com\/gpu/s)
    expect([stopped(bed), await cordoned()]).toEqual([['w-1'], ['w-1']])

    bed.cluster.kubelets.script('w-1', ONE)

    expect([outcomeOf(await bed.roll(REBOOT)), await usableGpus()]).toEqual(['done', 2])
  })

  it('CKS-31 is less after a person has accepted the loss, but only on this node', async () => {
    await startWithGpus()
    afterBoot(NONE)
    const id = leftOpenBy(await bed.roll({ ...REBOOT, ...SHORT }))[0]?.failure?.id

    const request = { spec: bed.target(), id, by: 'ops', reason: 'the card is gone' }
    const accepted = await bed.endOf(await bed.startType('acceptFailure', request))

    expect(accepted).toMatchObject({ result: { nodes: [], losses: [`resource ${GPU} on w-1`] } })
    expect([outcomeOf(await bed.roll({ ...REBOOT, ...SHORT })), await cordoned()]).toEqual(['VerifyFailed', ['w-2']])
  })

  async function loseGpu(): Promise<void> {
    bed.cluster.kubelets.script('w-1', NONE)
    await waitUntil(async () => (await usableGpus()) === 1, { for: 'the loss of the GPU' })
  }

  it('CKS-30, CKS-31 must last through the soak and each retry, until a person accepts the loss', async () => {
    await startWithGpus()
    bed.breaksOnPurpose(GPU, 'a person accepts the loss')
    beforeNth(bed, 'checkSoak', 1, loseGpu)
    const spec = { ...REBOOT, stages: [{ nodes: 1, soak: '3s' }], checkInterval: '1s', workloads: { timeout: 2 } }

    const ends = [await bed.roll(spec), await bed.roll(spec)] as const

    for (const end of ends) expect(sayEnd(end)).toMatch(/^SoakFailed.*w-1 has lost nvidia.com\/gpu/s)
    expect(stopped(bed)).toEqual(['w-1'])

    const request = { spec: bed.target(), id: leftOpenBy(ends[1])[0]?.failure?.id, by: 'ops', reason: 'no card' }
    const accepted = await bed.endOf(await bed.startType('acceptFailure', request))

    expect(accepted).toMatchObject({ result: { nodes: [], losses: [`resource ${GPU} on w-1`] } })
    expect(outcomeOf(await bed.roll(spec))).toBe('done')
  })

  it('CKS-18 must last until the end, but a device plugin may restart', async () => {
    await startWithGpus()
    beforeNth(bed, 'readChanges', 1, async () => {
      await loseGpu()
      setTimeout(() => bed.cluster.kubelets.script('w-1', ONE), 2_000)
    })

    expect([outcomeOf(await bed.roll(REBOOT)), await usableGpus()]).toEqual(['done', 2])
  })

  it('CKS-30 must last until the end with its static pods, unless verify.mayLose names them', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    await bed.startWorker()
    const manager = 'kube-controller-manager'
    bed.breaksOnPurpose([manager, `kube-system/${manager}`], 'the spec gives it up')
    const managers = `/api/v1/pods?labelSelector=component%3D${manager}`
    beforeNth(bed, 'readChanges', 1, async () => {
      const [pod] = await bed.kube.api.list(`${managers}&fieldSelector=spec.nodeName%3Dc-2`)
      bed.cluster.kubelets.script('c-2', { lostStaticPods: [manager] })
      await bed.kube.api.ok('DELETE', `/api/v1/namespaces/kube-system/pods/${pod?.metadata.name}?gracePeriodSeconds=0`)
    })
    const spec = { pools: { control: {} }, reboot: true, workloads: { timeout: 2 } }

    for (const _attempt of [1, 2])
      expect(sayEnd(await bed.roll(spec))).toMatch(/^VerifyFailed.*c-2 has lost kube-system\/kube-controller-manager/s)
    const verify = { settle: 0, mayLose: [`kube-system/${manager}`] }
    expect(outcomeOf(await bed.roll({ ...spec, verify }))).toBe('done')
  })

  it.each([
    ['the size changes', { pools: { worker: { offering: 'large' } } }, true],
    ['verify.mayLose names them', { ...REBOOT, verify: { settle: 0, mayLose: [GPU] } }, false],
  ])('CKS-18 need not include the GPUs if %s', async (_, spec, warns) => {
    await startWithGpus()
    afterBoot(NONE)
    if ('verify' in spec) bed.breaksOnPurpose(GPU, 'the spec gives it up')

    const end = sayEnd(await bed.roll(spec))

    expect(end).toMatch(/^done/)
    expect(end.includes(`no ${GPU} after its resize from small to large`)).toBe(warns)
  })

  it('CKS-18, CKS-21 includes its static pods, also after a terminate and a release', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    await bed.startWorker()
    afterBoot({ lostStaticPods: ['kube-controller-manager'] })
    const managers = async () =>
      (await bed.kube.api.list('/api/v1/pods?labelSelector=component%3Dkube-controller-manager')).length
    const spec = { pools: { control: {} }, reboot: true, ...SHORT }
    beforeNth(bed, 'verifyHealth', 1, async () => {
      await waitUntil(async () => (await managers()) === 2, { for: 'the loss of the static pod' })
      await handle.terminate()
    })
    const handle = await bed.start(bed.spec(spec))
    await bed.endOf(handle)

    const released = await (await bed.startType('releaseCluster', bed.target())).result()
    const retry = await bed.roll(spec)

    expect(released.givenBack).toEqual([])
    expect(sayEnd(retry)).toMatch(/^VerifyFailed.*static pod kube-system\/kube-controller-manager no longer runs/s)
    expect([await managers(), await cordoned()]).toEqual([2, ['c-2']])
  })

  it('CKS-18 need not include DaemonSets that are deleted, moved away, skipped or were broken', async () => {
    const { api } = bed.kube
    await start(1)
    await labelNodes(bed, ['w-1'], { agent: 'yes' })
    const apps = ['deleted', 'moved', 'skipped', 'broken']
    await Promise.all(apps.map((app) => runWorkload(api, 'DaemonSet', app, { on: {} })))
    await runWorkload(api, 'DaemonSet', 'unlabelled', { on: { agent: 'yes' } })
    await setReady(api, 'broken', false)
    await waitUntil(async () => (await serving(api, 'broken')).length === 0, { for: 'the broken pod' })
    bed.breaksOnPurpose([...apps, 'unlabelled'], 'another client changes them')
    const change = (app: string, template: object) => api.ok('PATCH', `${DAEMON_SETS}/${app}`, { spec: { template } })
    beforeNth(bed, 'stopMachine', 1, async () => {
      await api.ok('DELETE', `${DAEMON_SETS}/deleted`)
      await change('moved', { spec: { nodeSelector: { elsewhere: 'yes' } } })
      await api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { agent: null } } })
      await setReady(api, 'skipped', false)
    })

    const end = await bed.roll({ ...REBOOT, ...SHORT, workloads: { skip: [{ matchLabels: { app: 'skipped' } }] } })

    expect(sayEnd(end)).toMatch(/^done/)
  })

  it('CKS-18 need not include a DaemonSet yet that needs a pod which waits for this node', async () => {
    const { api } = bed.kube
    await start(1)
    await runWorkload(api, 'DaemonSet', 'ingress', { on: {} })
    await runWorkload(api, 'Deployment', 'dns', { on: {} })
    bed.beforeStep = async (step) => {
      if (step === 'stopMachine' || step === 'uncordonNode') await setReady(api, 'ingress', step === 'uncordonNode')
    }

    expect(sayEnd(await bed.roll({ ...REBOOT, ...SHORT }))).toMatch(/^done.*may need pod default\/dns/)
  })
})

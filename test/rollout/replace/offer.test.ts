import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { GPU } from '../../support/offers.ts'
import { leftOpenBy, sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned, labelNodes } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { beforeNth, serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const ROLE = { 'example.com/role': 'search' }
const SHORT = { verify: { timeout: '3s', settle: 0 }, preflight: { timeout: '2s' } }
const surge = (maxSurge: number) => ({ pools: { worker: { maxSurge, maxUnavailable: 1 - maxSurge } } })

describeRollout('what a replacement offers', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const deleted = () => azure.deletions().map(({ machine }) => machine)
  const stops = async (spec: object) =>
    (await planOf(bed, azure.spec(spec))).impact?.filter((line) => line.includes('could run nowhere'))

  async function start(labels: Record<string, string> = {}): Promise<void> {
    await azure.startScaleSets({ workers: { capacity: 2, node: { cluster: CLUSTER, labels } } })
    useNewImage(azure)
    await bed.startWorker()
  }

  /** An administrator has set the label with kubectl, so the model of the scale set does not have it. */
  async function runSearchOn(nodes: string[]): Promise<void> {
    await labelNodes(bed, nodes, ROLE)
    await runWorkload(bed.kube.api, 'Deployment', 'search', { on: ROLE })
  }

  it.each([1, 0])('B53 must suit the pods of the old node, and the plan says so, with maxSurge %i', async (count) => {
    await start()
    await runSearchOn(['workers000000'])
    const [pod] = await serving(bed.kube.api, 'search')

    expect(await stops(surge(count))).toEqual([
      expect.stringMatching(/search.*workers000000.*example.com\/role=search/),
    ])
    expect(sayEnd(await azure.roll({ ...surge(count), ...SHORT }))).toMatch(/^PreflightFailed.*example.com\/role/s)
    expect(deleted()).not.toContain('workers/0')
    expect(await serving(bed.kube.api, 'search')).toMatchObject([{ metadata: { uid: pod?.metadata.uid } }])
  })

  it('B53 can get the label while the old node waits', async () => {
    await start()
    await runSearchOn(['workers000000'])
    beforeNth(bed, 'preflightBatch', 1, () => labelNodes(bed, ['workers000002'], ROLE))

    expect(sayEnd(await azure.roll(surge(1)))).toMatch(/^done/)
  })

  it('B53, CKS-30 includes a label that all old nodes have and a pod needs, also in a retry', async () => {
    await start()
    await runSearchOn(azure.nodeNames())

    for (const _attempt of [1, 2])
      expect(sayEnd(await azure.roll({ ...surge(1), ...SHORT }))).toMatch(
        /^VerifyFailed.*lacks the label example.com\/role=search, which Deployment default\/search needs/s,
      )
    expect(deleted()).toEqual([])
  })

  async function startWithGpus(): Promise<void> {
    await start()
    for (const name of azure.nodeNames()) bed.cluster.kubelets.script(name, { devices: { [GPU]: 1 } })
    await waitUntil(async () => (await bed.nodes()).filter(({ status }) => status.capacity[GPU]).length === 2, {
      for: 'the GPUs',
    })
  }

  it('CKS-31 is less after a person has accepted the loss, but only on this spare', async () => {
    await startWithGpus()
    const spec = { ...surge(1), ...SHORT }
    const id = leftOpenBy(await azure.roll(spec))[0]?.failure?.id
    const { cluster, kubernetes, machines } = azure.spec(spec)

    const request = { spec: { cluster, kubernetes, machines }, id, by: 'ops', reason: 'it needs no GPU' }
    await bed.endOf(await bed.startType('acceptFailure', request))

    expect(sayEnd(await azure.roll(spec))).toMatch(/^VerifyFailed.*workers000003.*0 of nvidia.com\/gpu/s)
    expect((await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)).toEqual(['workers000003'])
    expect(deleted()).toHaveLength(1)
  })

  it.each([1, 0])('B52 includes the GPUs of the old nodes, with maxSurge %i', async (count) => {
    await startWithGpus()

    expect(sayEnd(await azure.roll({ ...surge(count), ...SHORT }))).toMatch(/^VerifyFailed.*0 of nvidia.com\/gpu/s)
    expect(deleted()).toHaveLength(1 - count)
  })

  it.each([1, 0])('CKS-18 need not include what belongs to one old node, with maxSurge %i', async (count) => {
    const { api } = bed.kube
    await start(ROLE)
    await labelNodes(bed, azure.nodeNames(), { unused: 'yes' })
    await runWorkload(api, 'Deployment', 'search', { on: { ...ROLE, 'kubernetes.io/os': 'linux' } })
    await runWorkload(api, 'DaemonSet', 'agent', { on: ROLE, replicas: 2 })
    await runWorkload(api, 'DaemonSet', 'debug', { on: 'workers000000' })
    bed.breaksOnPurpose('debug', 'it belongs to one node')

    expect(await stops(surge(count))).toEqual([])
    expect(sayEnd(await azure.roll(surge(count)))).toMatch(/^done/)
  })
})

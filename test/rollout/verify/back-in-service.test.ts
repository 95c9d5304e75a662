import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { isCordoned, patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a node that is Ready after its restart', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } }, verify: { timeout: '5s', settle: 0 } }
  const SHUTDOWN = { key: 'node.cloudprovider.kubernetes.io/shutdown', effect: 'NoSchedule' } as const
  const AGENT = { key: 'example.com/agent-not-ready', effect: 'NoExecute' } as const

  async function startCluster(workers: number): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
  }

  it.each([SHUTDOWN, AGENT])('CKS-18, K2 stays cordoned while it has the new taint $key', async (taint) => {
    await startCluster(3)
    for (const name of ['w-1', 'w-2', 'w-3']) bed.cluster.kubelets.script(name, { bootTaints: [taint] })

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining(`${taint.key}:${taint.effect}`),
      result: { failed: [{ node: 'w-1', step: 'verify' }], leftCordoned: [{ name: 'w-1' }], state: 'Alert' },
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
  })

  it('CKS-18, CKS-22 stays cordoned in the next rollout as well, until its new taint is removed', async () => {
    await startCluster(1)
    bed.cluster.kubelets.script('w-1', { bootTaints: [AGENT] })
    await bed.roll(TO_LARGE)

    const again = await bed.roll(TO_LARGE)
    const cordonedThen = isCordoned(await bed.node('w-1'))
    await patchNode(bed, 'w-1', { spec: { taints: null } })
    const last = await bed.roll(TO_LARGE)

    expect(again).toMatchObject({ kind: 'failed', message: expect.stringContaining(AGENT.key) })
    expect(cordonedThen).toBe(true)
    expect(last).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
  })

  it('CKS-18 is uncordoned if its taints existed before the restart or are listed in verify.startupTaints', async () => {
    await startCluster(1)
    const own = { key: 'example.com/gpu', effect: 'NoSchedule' }
    await patchNode(bed, 'w-1', { spec: { taints: [own] } })
    bed.cluster.kubelets.script('w-1', { bootTaints: [AGENT] })

    const end = await bed.roll({ ...TO_LARGE, verify: { ...TO_LARGE.verify, startupTaints: [AGENT.key] } })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    const node = await bed.node('w-1')
    expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
    expect(node.spec.taints).toEqual(expect.arrayContaining([own, AGENT]))
  })

  it('CKS-18, K2 stays cordoned while it reports the CPUs and memory of its old size', async () => {
    await startCluster(2)
    bed.cluster.kubelets.script('w-1', { keepsSize: true })

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining('the node still reports its old size (2 CPUs and 4 GiB of memory)'),
      result: { leftCordoned: [{ name: 'w-1' }] },
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })

  it('CKS-18, K2 fails the rollout at once if it registers under another name; the error contains both names', async () => {
    await startCluster(2)
    bed.cluster.kubelets.script('w-1', { nodeName: 'w-1-new' })
    const began = performance.now()

    const end = await bed.roll({ ...TO_LARGE, verify: { timeout: '60s', settle: 0 } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining(
        'could not verify w-1: the machine joined the cluster under a new node name, w-1-new',
      ),
      result: { failed: [{ node: 'w-1', step: 'verify' }], state: 'Alert' },
    })
    expect(performance.now() - began).toBeLessThan(30_000)
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    expect(marksOf(await bed.node('w-1'))).toContain(MARK_KEYS.failure)

    // Follow the instruction in the error message: delete the old Node.
    await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
    const next = await bed.roll(TO_LARGE)

    expect(next).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
  })
})

import { expect, it } from 'vitest'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { makeChangeBad } from '../../support/open-change/bad-change.ts'
import { pendingStep } from '../../support/rollout/batch-history.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'
import { BED, Living, REBOOT } from './living.ts'

const IMAGE = { pools: { worker: { imageVersion: '13.2.0' } } }
const NO_SCALE_DOWN = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'

describeRollout('a good change and an autoscaler', BED, (bed) => {
  const ops = new Living(bed)
  const sets = new ScaleSetBed(bed)

  async function startScaleSet(): Promise<void> {
    await sets.startScaleSets({ workers: { capacity: 3 } })
    await bed.startWorker()
    ops.machines = { machines: sets.spec().machines }
    await ops.workload('Deployment', 'web', 3)
  }

  /** cluster-autoscaler taints and drains a node before it deletes the instance. */
  async function scaleIn(id: number): Promise<void> {
    const node = `workers00000${id}`
    await patchNode(bed, node, { spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] } })
    await ops.deletePods('web', node)
    sets.arm.scaleSets.deleteInstances('workers', [id])
  }

  it('completes although one instance is added and another is removed', async () => {
    await startScaleSet()
    beforeNth(bed, 'drainNode', 1, async () => {
      sets.arm.scaleSets.change('workers', { capacity: sets.capacity() + 1 })
      beforeNth(bed, 'drainNode', 1, () => scaleIn(2))
    })

    expect(await ops.run(IMAGE), ops.said).toBe('done')
  })

  it('waits for an instance that has not joined yet', async () => {
    await startScaleSet()
    const join = makeChangeBad(bed, ({ name }) => name === 'workers000003', { doesNotRegister: true })
    sets.arm.scaleSets.change('workers', { capacity: 4 })
    const isPlanned = async (): Promise<boolean> => {
      const { findings = [], refusals } = await planOf(bed, sets.spec(REBOOT))
      return refusals.length === 0 && findings.some(({ code }) => code === 'machineJoining')
    }
    await waitUntil(isPlanned, { for: 'a plan that waits for the instance', everyMs: 500 })
    const handle = await ops.begin(REBOOT)
    const isWaiting = async (): Promise<boolean> => {
      const step = await pendingStep(handle)
      return Buffer.from(step?.heartbeatDetails?.payloads?.[0]?.data ?? []).includes('has no Node')
    }
    await waitUntil(isWaiting, { for: 'the wait for the instance', everyMs: 300 })

    join()

    expect(await ops.end(handle), ops.said).toBe('done')
  })

  it.each(['cancel', 'terminate'])('protects the canary in its soak, and cleans up after a %s', async (end) => {
    await ops.start(2)
    await patchNode(bed, 'w-1', { metadata: { annotations: { [NO_SCALE_DOWN]: 'false' } } })
    const annotations = async () => (await bed.node('w-1')).metadata.annotations
    const before = await annotations()
    const handle = await ops.begin({ ...REBOOT, stages: [{ nodes: 1, soak: '1h' }] })
    await ops.untilHold(handle, 'soak')
    await waitUntil(async () => (await annotations())?.[NO_SCALE_DOWN] === 'true', { for: 'the protection' })
    expect([await annotations(), await ops.cordoned()]).toMatchObject([{ 'karpenter.sh/do-not-disrupt': 'true' }, []])

    await (end === 'cancel' ? handle.signal('cancel') : handle.terminate())
    await (end === 'cancel' ? handle : await bed.startType('releaseCluster', bed.target())).result()

    expect(await annotations()).toEqual(before)
  })

  it('completes weeks after a trial whose node is gone, with new instances of the autoscaler', async () => {
    await startScaleSet()
    expect(await ops.run({ ...IMAGE, limit: 1 })).toBe('done')
    await ops.letDaysPass(21)
    await scaleIn(3)
    await waitUntil(async () => (await bed.nodes()).length === 2, { for: 'the scale-in' })
    sets.arm.scaleSets.change('workers', { capacity: 4 })
    await waitUntil(async () => (await bed.nodes()).length === 4, { for: 'the scale-out' })

    expect(await ops.run(IMAGE), ops.said).toBe('done')
  })
})

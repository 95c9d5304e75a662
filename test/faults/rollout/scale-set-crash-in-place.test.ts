import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { rollWithKills } from './roll-with-kills.ts'

/** The second `startMachine` is killed after Azure has accepted the reimage. */
const POINTS = [
  { activity: 'stopMachine', phase: 'in', afterMs: 80 },
  { activity: 'startMachine', phase: 'in', afterMs: 80 },
  { activity: 'startMachine', phase: 'in', afterMs: 200 },
  { activity: 'verifyHealth', phase: 'in', afterMs: 80 },
] as const

describeRollout('a reimage of scale set instances during crashes', {}, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('VMSS-04, CKS-24 reimages each instance, although workers are killed in each step', {
    timeout: 300_000,
  }, async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } }, { delays: { deallocateMs: 300, createMs: 300 } })
    useNewImage(azure)
    const spec = azure.spec({ pools: { worker: {} }, machineTimeout: '120s', batchTimeout: '300s' })

    const fired = await rollWithKills(bed, { ...spec, machines: { ...spec.machines, inPlace: 'reimage' } }, POINTS)

    expect(fired).toEqual(POINTS)
    const instances = azure.arm.scaleSets.instances('workers').map(({ instance }) => instance)
    expect(instances.map(({ id, imageVersion }) => [id, imageVersion])).toEqual([0, 1].map((id) => [id, '13.1.0']))
    for (const node of await bed.nodes())
      expect([marksOf(node), isCordoned(node), isReady(node)]).toEqual([[], false, true])
  })
})

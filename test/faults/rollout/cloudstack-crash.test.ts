import { expect, it } from 'vitest'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { rollWithKills } from './roll-with-kills.ts'

/** The activities to interrupt, in order. `startMachine` is interrupted at each of its three CloudStack commands. */
const STEPS = ['stopMachine', 'startMachine', 'startMachine', 'startMachine']

describeRollout('a rollout of a CloudStack cluster during crashes', {}, (bed) => {
  const cloudStack = new CloudStackBed(bed)

  it('B26, CKS-24 stops and starts the VM once, although a worker is killed after each accepted job', {
    timeout: 300_000,
  }, async () => {
    await cloudStack.startCluster({ workers: 1, delays: { stopMs: 500, changeMs: 500, startMs: 500 } })
    const points = STEPS.map((activity) => ({ activity, phase: 'in' as const, afterMs: 200 }))
    const limits = { machineTimeout: '120s', batchTimeout: '300s' }
    const spec = cloudStack.spec({ pools: { worker: { offering: 'large', rootDiskGiB: 80 } }, ...limits })

    const fired = await rollWithKills(bed, spec, points)

    expect(fired).toEqual(points)
    expect(cloudStack.cloudStack.acts()).toEqual(
      ['stopVirtualMachine', 'scaleVirtualMachine', 'resizeVolume', 'startVirtualMachine'].map((act) => `${act} w-1`),
    )
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})

import { expect, it } from 'vitest'
import type { Effect } from '../../../simulation/cloudstack/faults.ts'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

const COMMANDS = [
  'stopVirtualMachine',
  'scaleVirtualMachine',
  'resizeVolume',
  'updateVMAffinityGroup',
  'startVirtualMachine',
]

const error = (code: number, text = 'the reason') => ({ kind: 'error', error: { code, text } }) as const
const jobFails = (code: number) => ({ kind: 'jobFails', error: { code, text: 'the reason' } }) as const

/** Each error, and whether the rollout can continue after it. */
const ERRORS: readonly (readonly [string, Effect, 'goesOn' | 'stops'])[] = [
  ['401, no permission', error(401), 'stops'],
  ['429, too many requests', error(429), 'goesOn'],
  ['431, a wrong parameter', error(431), 'stops'],
  ['503, maintenance of the management server', error(503), 'goesOn'],
  ['530, an internal error', error(530), 'goesOn'],
  ['531, no permission for the VM', error(531), 'stops'],
  ['533, no capacity', error(533), 'stops'],
  ['a page of a proxy', { kind: 'html' }, 'goesOn'],
  ['no response, although the change begins', { kind: 'answerLost' }, 'goesOn'],
  ['a job that fails with 530', jobFails(530), 'goesOn'],
  ['a job that fails with 533', jobFails(533), 'stops'],
]

const CASES = COMMANDS.flatMap(
  (command) => ERRORS.map(([what, effect, then]) => ({ command, what, effect, then })),
  // Error 533 means that the cloud has no capacity. A stop needs no capacity, so it never fails with this error.
).filter(({ command, what }) => command !== 'stopVirtualMachine' || !what.includes('533'))

describeRollout('a rollout of a CloudStack cluster with an error', { keepsWorker: true }, (bed) => {
  const cloudStack = new CloudStackBed(bed)

  it.each(CASES)('CKS-25, K1, K2 leaves the VM running after $command returns $what', async (one) => {
    await cloudStack.startCluster({ workers: 1 })
    cloudStack.cloudStack.faults.add({ command: one.command, count: 1, effect: one.effect })
    await bed.startWorker()

    const end = await cloudStack.roll({
      pools: { worker: { offering: 'large', rootDiskGiB: 80, affinityGroups: ['spread-a'] } },
    })

    expect(end.kind).toBe(one.then === 'goesOn' ? 'completed' : 'failed')
    const machine = bed.cluster.cloud.machine('w-1')
    expect([machine.power, machine.offering]).toEqual(['running', one.then === 'goesOn' ? 'large' : 'small'])
    const stops = cloudStack.cloudStack.acts().filter((act) => act.startsWith('stop'))
    expect(stops.length).toBeLessThanOrEqual(1)
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})

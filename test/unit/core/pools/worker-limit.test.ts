import { expect, it } from 'vitest'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { EMPTY_RECORD } from '../../../../src/core/model/record.ts'
import { effectivePools } from '../../../../src/core/pools/settings.ts'
import { withWorkerLimit } from '../../../../src/core/pools/worker-limit.ts'
import { rulesOf } from '../../../../src/core/strategies/rules.ts'
import { parseRollout } from '../../../../src/spec/parse.ts'
import { aMachine, aWorker, OLD_KUBELET, onHost, several } from '../../../support/builders.ts'

const TARGET = { cluster: 'prod', kubernetes: { inCluster: true }, machines: { provider: 'ssh' }, rollout: true }
const VMS = several(10, aWorker, 'w')
const HOSTS = VMS.map((one) => ({
  ...one,
  need: { ...one.need, behind: [OLD_KUBELET] },
  machine: aMachine(one.machine.name, { host: onHost({ role: 'worker', serial: ['50%'] }) }),
}))

it.each([
  ['restart', { maxUnavailable: 5 }, VMS, 3],
  ['restart', { minAvailable: '100%' }, VMS, 3],
  ['powerCycle', { maxSurge: 1, maxUnavailable: 0 }, VMS, 3],
  ['replace', { maxSurge: 2 }, VMS, 5],
  ['services', {}, HOSTS, 3],
  ['task', {}, HOSTS, 3],
] as const)('CKS-09 the limit of one rollout replaces the limits of %s: %o', (strategy, worker, members, atOnce) => {
  const spec = parseRollout({ ...TARGET, pools: { worker, control: {} }, overrideMaxUnavailable: '30%' })
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems))
  const written = effectivePools(spec.value.pools, EMPTY_RECORD, members)
  const pools = withWorkerLimit(written, members, spec.value.workerLimit)
  const rules = rulesOf({ strategy })

  expect(pools.slice(0, 1).flatMap((pool) => rules.poolProblems(pool, members))).toEqual([])
  expect(rules.limitOf({ pools, members }, START_POSITION, 'worker').count).toBe(atOnce)
  expect(pools[1]).toEqual(written[1])
})

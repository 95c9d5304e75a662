import { describe, expect, it } from 'vitest'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { EMPTY_RECORD } from '../../../../src/core/model/record.ts'
import { effectivePools } from '../../../../src/core/pools/settings.ts'
import { rulesOf } from '../../../../src/core/strategies/rules.ts'
import { parseRollout } from '../../../../src/spec/parse.ts'
import { aWorker, several } from '../../../support/builders.ts'

const TARGET = {
  cluster: 'prod',
  kubernetes: { inCluster: true },
  machines: { provider: 'any' },
  etcd: { provider: 'any' },
}
const members = several(10, aWorker, 'w')

describe('minAvailable', () => {
  it.each([
    ['restart', { minAvailable: 8 }, 2],
    ['restart', { minAvailable: '75%' }, 2],
    ['restart', { minAvailable: '95%' }, 'write at most 9, or add nodes first'],
    ['replace', { minAvailable: '100%' }, 1],
    ['replace', { minAvailable: 7, maxSurge: 0 }, 3],
    ['replace', { minAvailable: 10, maxSurge: 0 }, 'write at most 9, or add nodes first'],
    ['replace', { minAvailable: 11 }, 'write at most 10, or add nodes first'],
  ] as const)('CKS-09, VMSS-02 limits how many of ten nodes %s changes at once: %o', (strategy, worker, expected) => {
    const spec = parseRollout({ ...TARGET, rollout: true, pools: { worker } })
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems))
    const pools = effectivePools(spec.value.pools, EMPTY_RECORD, members)
    const rules = rulesOf({ strategy })

    const [problem] = pools.flatMap((pool) => rules.poolProblems(pool, members))

    expect(problem?.fix ?? rules.limitOf({ pools, members }, START_POSITION, 'worker').count).toBe(expected)
  })

  it.each([
    [{ worker: { minAvailable: 2, maxUnavailable: 1 } }, true, 'cannot be used with maxUnavailable'],
    [{ worker: { minAvailable: 2 } }, false, 'has no effect with rollout: false'],
    [{ worker: { minAvailable: -1 } }, true, 'must be an integer of at least 0'],
    [{ control: { minAvailable: 2 } }, true, 'is only for worker pools'],
  ])('is refused in %o with rollout: %s', (pools, rollout, what) => {
    expect(parseRollout({ ...TARGET, rollout, pools })).toMatchObject({
      problems: [{ where: expect.stringContaining('.minAvailable'), what: expect.stringContaining(what) }],
    })
  })
})

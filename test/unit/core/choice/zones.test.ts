import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { type RunningNode, START_POSITION } from '../../../../src/core/model/batch.ts'
import { aPool, aWorker, inGroup, LARGE, OLD_IMAGE, OLD_KUBELET, onHost, someFacts } from '../../../support/builders.ts'

const inProgress = (...names: string[]): RunningNode[] =>
  names.map((node) => ({ node, machineId: `id-${node}`, pool: 'worker', isDraining: false }))

describe.each(['restart', 'reimage', 'replace', 'services'] as const)('zones with the strategy %s', (strategy) => {
  const members = [...'abcabc'].map((zone, index) =>
    aWorker(`w-${index + 1}`, {
      machine:
        strategy === 'services'
          ? { host: onHost({ behind: [OLD_KUBELET], serial: [3] }) }
          : { group: inGroup({ updatesBy: strategy, behind: [OLD_IMAGE] }) },
      node: { labels: { 'topology.kubernetes.io/zone': zone } },
    }),
  )
  const pools = [aPool('worker', { settings: LARGE, maxUnavailable: { count: 3 }, limits: { maxSurge: { count: 3 } } })]
  const deleted = inProgress('w-9').map((one) => ({ ...one, zone: 'c' }))

  it.each<[string, Partial<RolloutFacts>, string[]]>([
    ['begins with the nodes of one zone', {}, ['w-1', 'w-4']],
    ['fills a free slot from the same zone', { running: inProgress('w-1') }, ['w-4']],
    ['waits for the end of a zone', { running: inProgress('w-1', 'w-4') }, []],
    ['waits for the replacement of a deleted machine in another zone', { running: deleted }, []],
    [
      'stays in the zone if a budget postpones a node',
      { running: inProgress('w-1'), postponed: new Set(['id-w-4']) },
      [],
    ],
    ['keeps the node of its own worker for the end', { goLast: ['w-1'] }, ['w-4']],
    ['goes by name if the spec ignores zones', { zones: 'together' }, ['w-1', 'w-2', 'w-3']],
  ])('%s', (_, facts, names) => {
    const next = nextBatch(someFacts(members, { pools, running: [], ...facts }), START_POSITION)

    expect(next).toMatchObject(
      names.length === 0 ? { kind: 'full' } : { batch: { nodes: names.map((node) => ({ node })) } },
    )
  })

  it('plans one group for each zone', () => {
    const { groups, notes } = planRollout(someFacts(members, { pools }), START_POSITION)

    expect(groups.map(({ works }) => works.length)).toEqual([2, 2, 2])
    expect(notes).toMatchObject([{ code: 'oneZoneAtATime', reason: expect.stringContaining('one zone at a time') }])
  })
})

import { describe, expect, it } from 'vitest'
import { nodesToQueue } from '../../../../src/core/choice/queued-nodes.ts'
import { whoseTurn } from '../../../../src/core/drain/turns.ts'
import { batchNodeName, START_POSITION } from '../../../../src/core/model/batch.ts'
import type { PoolLimits } from '../../../../src/core/model/pool.ts'
import { aBatch, aBatchNode, aPod, aPool, aWorker, inGroup, OLD_IMAGE, someFacts } from '../../../support/builders.ts'

const OLD = ['a', 'a', 'a', 'b'].map((zone, index) =>
  aWorker(`w-${index + 1}`, {
    machine: { group: inGroup({ behind: [OLD_IMAGE] }) },
    node: { labels: { 'topology.kubernetes.io/zone': zone } },
  }),
)

describe('the nodes that get a spare before their turn', () => {
  it.each<[string, PoolLimits, number, string[]]>([
    ['as many as maxSurge leaves', { maxSurge: { count: 2 } }, 1, ['w-2']],
    ['none of the next zone', { maxSurge: { count: 4 } }, 1, ['w-2', 'w-3']],
    ['none without a spare', { maxSurge: { count: 1 }, maxUnavailable: { count: 2 } }, 1, []],
    ['none if no node may drain', { maxSurge: { count: 4 } }, 0, []],
  ])('VMSS-14 %s', (_, limits, count, expected) => {
    const facts = someFacts(OLD, { pools: [aPool('worker', { limits })], running: [] })
    const chosen = OLD.slice(0, count).map((member) => aBatchNode(member, 'roll', { surge: true }))

    expect(nodesToQueue(facts, START_POSITION, chosen)?.nodes.map(batchNodeName) ?? []).toEqual(expected)
  })
})

describe('the turn of w-2 and w-3, which share a disruption budget', () => {
  const podsOn = (node: string, count: number) => ({ node, pods: Array.from({ length: count }, () => aPod()) })

  it.each<[string, { allowed: number; ahead: number | null; own: number }, string[]]>([
    ['one node for one eviction', { allowed: 1, ahead: null, own: 1 }, ['w-2']],
    ['both nodes for two evictions', { allowed: 2, ahead: 0, own: 1 }, ['w-2', 'w-3']],
    ['none while the node ahead needs the eviction', { allowed: 1, ahead: 1, own: 1 }, []],
    ['none until the pods of the node ahead run again', { allowed: 0, ahead: 0, own: 1 }, []],
    ['a node with more pods than the budget allows at once', { allowed: 1, ahead: 0, own: 2 }, ['w-2']],
    ['one node if nothing else could lift the budget', { allowed: 0, ahead: null, own: 1 }, ['w-2']],
  ])('VMSS-14 %s', (_, { allowed, ahead, own }, expected) => {
    const budget = {
      ...{ namespace: aPod().namespace, name: 'all', selector: { matchLabels: {}, matchExpressions: [] } },
      ...{ disruptionsAllowed: allowed, currentHealthy: 5, desiredHealthy: 4, expectedPods: 5 },
    }
    const pods = [podsOn('w-2', own), podsOn('w-3', own)]

    const { batch } = whoseTurn(aBatch(OLD.slice(1, 3)), pods, [budget], [podsOn('w-1', ahead ?? 0)], ahead === null)

    expect(batch.nodes.map(batchNodeName)).toEqual(expected)
  })
})

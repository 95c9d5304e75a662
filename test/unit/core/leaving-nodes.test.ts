import { describe, expect, it } from 'vitest'
import { leavingNodes } from '../../../src/core/cluster/leaving-nodes.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { aMachine, aNode, someMarks } from '../../support/builders.ts'

const DELETED = { marks: someMarks({ acting: { act: 'delete', at: '', rollout: '', token: '' } }) }

describe('a Node of a deleted machine', () => {
  it.each<[string, string, Partial<NodeRecord>, boolean]>([
    ['noderoll has deleted its machine, and it still looks Ready', 'w-2', DELETED, true],
    ['noderoll is deleting its machine', 'w-1', DELETED, false],
    ['it is not Ready, and its group no longer has its machine', 'w-2', { ready: 'unknown' }, true],
    ['its providerID has capital letters', 'w-2', { ready: 'unknown', providerId: 'sim://W-2' }, true],
    ['cluster-autoscaler has deleted its machine', 'w-2', { busyWith: 'the cluster autoscaler' }, true],
    ['it is not Ready, but its machine exists', 'w-1', { ready: 'unknown' }, false],
    ['it is Ready, so the list of machines may be incomplete', 'w-2', {}, false],
    ['it belongs to no group of the spec', 'x-1', { ready: 'unknown' }, false],
    ['it has no providerID', 'w-2', { ready: 'unknown', providerId: null }, false],
    ['it counts for the quorum', 'w-2', { ready: 'unknown', controlPlane: true }, false],
  ])('VMSS-13 is leaving or not: %s', (_, name, facts, isLeaving) => {
    const node = aNode(name, facts)

    expect(leavingNodes([node], [aMachine('w-1')], [{ providerIdPrefix: 'sim://w-' }])).toEqual(isLeaving ? [node] : [])
  })
})

import { describe, expect, it } from 'vitest'
import { type HostScope, keptReads, type SharedFacts } from '../../../../src/core/hosts/kept-reads.ts'
import { type Change, newChange } from '../../../../src/core/model/change.ts'
import type { HostFacts, Machine } from '../../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { ACTED, aMachine, aNode, FAILED, onHost } from '../../../support/builders.ts'

const ID = 'worker/w-1'
const INVENTORY = { name: 'hosts.ini', hosts: [{ name: 'w-1', host: { address: '192.0.2.1' } }] }
const SILENT = aMachine('w-1', { power: 'unknown', host: onHost() })

const found = (host: Partial<HostFacts> = {}): Machine => aMachine('w-1', { host: onHost({ bootId: 'b1', ...host }) })
const node = (fields: Partial<NodeRecord>): Partial<SharedFacts> => ({ nodes: [aNode('w-1', fields)] })
const touched = (fields: Partial<Change> = {}): Partial<SharedFacts> => ({
  changes: [{ ...newChange('nodes', 'task', ''), touched: ['other', ID], ...fields }],
})
const firstOf = (count: number): Partial<SharedFacts> =>
  touched({ touched: Array.from({ length: count }, (_, index) => (index === 0 ? ID : `${index}`)) })

interface Situation {
  readonly before?: Partial<SharedFacts>
  readonly read?: Machine
  readonly now?: Partial<SharedFacts>
  readonly scope?: HostScope
}

function isKept({ before, read = found(), now, scope = 'changed' }: Situation): boolean {
  const first = { rollout: 'run-1', nodes: [aNode('w-1')], changes: [], skipNodes: [], ...before }
  const stamp = keptReads(first, INVENTORY, 'all').stampOf('w-1')
  return keptReads({ ...first, ...now }, INVENTORY, scope).isValid('w-1', stamp, [read])
}

describe('the last read of a host', () => {
  it.each<[string, Situation]>([
    ['its kubelet has only reported again', { now: node({ resourceVersion: '99' }) }],
    ['further hosts were changed', { before: touched(), now: touched({ touched: ['other', ID, 'next'] }) }],
    ['it reboots for this rollout', { read: SILENT, now: { ...node({ marks: ACTED }), ...touched() } }],
    ['it is a silent worker that no change has touched', { read: SILENT }],
    ['it is silent, touched and skipped', { read: SILENT, before: { ...touched(), skipNodes: ['w-1'] } }],
    ['it is a worker, and the step checks the quorum', { scope: 'servers' }],
    ['it was the first of 10 changed hosts, and is now of 19', { before: firstOf(10), now: firstOf(19) }],
  ])('stays valid if %s', (_, situation) => {
    expect(isKept(situation)).toBe(true)
  })

  it.each<[string, Situation]>([
    ['another rollout has begun', { now: { rollout: 'run-2' } }],
    ['the step gives the verdict', { scope: 'all', before: { skipNodes: ['w-1'] } }],
    ['its Node has booted', { now: node({ bootId: 'b2', marks: ACTED }) }],
    ['its Node is no longer Ready', { now: node({ ready: 'unknown' }) }],
    ['its Node has failed', { now: node({ marks: FAILED }) }],
    ['another worker has changed it, and its Node looks as before', { now: touched() }],
    ['another worker has ended its task', { before: touched(), now: touched({ due: { [ID]: 'done' } }) }],
    ['it is from before a reboot that no cached Node shows', { before: touched({ due: { [ID]: 'b1' } }) }],
    ['it is from the middle of an update', { read: found({ isUnconfirmed: true }) }],
    ['it is silent after its change', { read: SILENT, before: touched() }],
    ['it is a silent control node', { read: SILENT, before: node({ controlPlane: true }) }],
    [
      'it runs etcd, and the step checks the quorum',
      { read: found({ servers: { etcd: 'service' } }), scope: 'servers' },
    ],
    ['no Node shows its health to a preflight', { before: { nodes: [] }, scope: 'withoutNode' }],
    ['the cleanup decides on its cordon', { before: node({ marks: ACTED }), scope: 'marked' }],
    ['it soaks', { before: touched(), scope: 'latest' }],
    ['it was the first of 19 changed hosts, and is now of 20', { before: firstOf(19), now: firstOf(20) }],
  ])('is repeated if %s', (_, situation) => {
    expect(isKept(situation)).toBe(false)
  })
})

import { describe, expect, it } from 'vitest'
import type { How } from '../../../../src/core/model/batch.ts'
import type { Health } from '../../../../src/core/model/etcd.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { nodeHoldups } from '../../../../src/core/safety/preflight.ts'
import {
  ACTED,
  aBatch,
  aControl,
  aNode,
  anEtcd,
  aVoter,
  aWorker,
  CORDONED_BY_US,
  etcdOf,
  onHost,
  several,
} from '../../../support/builders.ts'
import { facts, preflight } from './preflight-facts.ts'

const isRunning = ({ machine, pool }: Member) => ({
  machineId: machine.id,
  pool,
  node: machine.name,
  isDraining: false,
})
const OK: Health = { kind: 'ok' }
const [one, two, three] = [aWorker('w-1'), aWorker('w-2'), aWorker('w-3')]

describe('the preflight check', () => {
  it.each<[string, Member, string[]]>([
    ['all machines and nodes are healthy', two, []],
    ['a machine is stopped', aWorker('w-2', { machine: { power: 'stopped' } }), ['the machine of w-2 is stopped']],
    [
      'the power state of a machine is unknown',
      aWorker('w-2', { machine: { power: 'unknown' } }),
      ['the provider does not report whether the machine of w-2 is running'],
    ],
    [
      'an operation is in progress on a cordoned node',
      aWorker('w-2', { machine: { operation: 'resize' }, node: { unschedulable: true } }),
      ['the machine of w-2 has an operation in progress: resize'],
    ],
    ['a node is not ready', aWorker('w-2', { node: { ready: 'notReady' } }), ['node w-2 is not ready']],
    [
      'the readiness of a node is unknown',
      aWorker('w-2', { node: { ready: 'unknown' } }),
      ['node w-2 has stopped reporting its status'],
    ],
    ['a running machine has no Node', aWorker('w-2', { node: null }), ['machine w-2 has no Node']],
    ['a cordoned node counts as ready', aWorker('w-2', { node: { unschedulable: true } }), []],
    ['an external etcd machine needs no Node', anEtcd('e-1'), []],
    [
      'an external etcd machine is stopped',
      anEtcd('e-1', { machine: { power: 'stopped' } }),
      ['the machine of e-1 is stopped'],
    ],
  ])('CKS-12 requires running machines and Ready nodes outside the batch: %s', (_, other, expected) => {
    expect(preflight(aBatch([one]), facts([one, other, three]))).toEqual(expected)
  })

  it('CKS-12 ignores the state of the nodes in the batch', () => {
    const members = [aWorker('w-1', { node: { ready: 'notReady' } }), aWorker('w-2', { machine: { power: 'stopped' } })]

    expect(preflight(aBatch(members), facts([...members, three]))).toEqual([])
  })

  it('CKS-12 reports everything that blocks the batch', () => {
    const others = [
      aControl('cp-1', { node: { ready: 'notReady' } }),
      aWorker('w-2', { machine: { power: 'stopped' } }),
    ]

    expect(preflight(aBatch([one]), facts([one, ...others]))).toEqual([
      'node cp-1 is not ready',
      'the machine of w-2 is stopped',
    ])
  })

  it('CKS-12 ignores the nodes that the rollout is changing already', () => {
    const others = [aWorker('w-2', { machine: { power: 'stopped' } }), aWorker('w-3', { node: { ready: 'notReady' } })]

    expect(preflight(aBatch([one]), facts([one, ...others]), { running: others.map(isRunning) })).toEqual([])
  })

  it.each<[string, Partial<NodeRecord>, string[]]>([
    [
      'blocks if a control node in no pool is not ready',
      { controlPlane: true, ready: 'notReady' },
      ['control-plane node o-1 is not ready'],
    ],
    [
      'blocks if the readiness of a control node in no pool is unknown',
      { controlPlane: true, ready: 'unknown' },
      ['control-plane node o-1 has stopped reporting its status'],
    ],
    ['does not block if a control node in no pool is healthy', { controlPlane: true }, []],
    ['does not block if another node in no pool is not ready', { ready: 'notReady' }, []],
  ])('CKS-00 %s', (_, node, expected) => {
    expect(preflight(aBatch([one]), facts([one], { outsiders: [aNode('o-1', node)] }))).toEqual(expected)
  })
})

describe('the preflight limit for workers that are not Ready (tolerateUnready)', () => {
  const unready = (name: string) => aWorker(name, { node: { ready: 'notReady' } })

  it.each<[string, Member[], number, string[]]>([
    ['no such worker is allowed by default', [unready('w-2')], 0, ['node w-2 is not ready']],
    ['as many workers as allowed', [unready('w-2'), unready('w-3')], 2, []],
    [
      'one more worker than allowed, and all of them are reported',
      [unready('w-2'), unready('w-3')],
      1,
      ['node w-2 is not ready', 'node w-3 is not ready'],
    ],
    [
      'control nodes must always be ready',
      [aControl('cp-1', { node: { ready: 'notReady' } })],
      5,
      ['node cp-1 is not ready'],
    ],
    [
      'control nodes do not count towards the limit',
      [aControl('cp-1', { node: { ready: 'notReady' } }), unready('w-2')],
      1,
      ['node cp-1 is not ready'],
    ],
  ])('CKS-12 is enforced: %s', (_, others, tolerateUnready, expected) => {
    expect(preflight(aBatch([one]), facts([one, ...others]), { tolerateUnready })).toEqual(expected)
  })
})

describe('the preflight check of a recovery batch', () => {
  const down = aWorker('w-1', { machine: { power: 'stopped' } })
  const marked = { marks: CORDONED_BY_US }

  it.each<[string, Member, string[]]>([
    ['another stopped machine', aWorker('w-2', { machine: { power: 'stopped' } }), []],
    ['a stopped machine of another type', aControl('cp-1', { machine: { power: 'stopped' } }), []],
    ['another marked node that is not ready', aWorker('w-2', { node: { ready: 'notReady', ...marked } }), []],
    [
      'an unmarked node that is not ready still blocks the batch',
      aWorker('w-2', { node: { ready: 'notReady' } }),
      ['node w-2 is not ready'],
    ],
  ])('CKS-11 allows other nodes that need recovery: %s', (_, other, expected) => {
    expect(preflight(aBatch([down], 'start'), facts([down, other]))).toEqual(expected)
  })

  it('CKS-11 differs from an ordinary batch, which is blocked by a marked node that is not Ready', () => {
    const other = aWorker('w-2', { node: { ready: 'notReady', ...marked } })

    expect(preflight(aBatch([one]), facts([one, other]))).toEqual(['node w-2 is not ready'])
  })

  it('CKS-11 needs no etcd quorum and no API server to start a stopped etcd member', () => {
    const members = [
      anEtcd('e-1', { machine: { power: 'stopped' } }),
      anEtcd('e-2', { machine: { power: 'stopped' } }),
      anEtcd('e-3'),
    ]
    const found = facts(members, {
      etcd: { kind: 'unknown', why: 'no leader' },
      etcdReady: { kind: 'notOk', why: 'no leader' },
    })

    expect(preflight(aBatch(members.slice(0, 1), 'start'), found)).toEqual([])
  })

  it('CKS-11 needs no quorum to return a restarted control node to service', () => {
    const [first, ...others] = several(3, aControl, 'cp') as [Member, ...Member[]]
    const found = facts([first, ...others], { etcd: { kind: 'unknown', why: 'timed out' } })

    expect(preflight(aBatch([first], 'return'), found)).toEqual([])
  })

  it('CKS-13 needs an etcd quorum to stop a marked control node', () => {
    const [first, ...others] = several(3, aControl, 'cp') as [Member, ...Member[]]
    const found = facts([first, ...others], {
      etcd: etcdOf(['cp-1', 'cp-2', aVoter('cp-3', { health: 'unhealthy' })]),
      etcdReady: OK,
      apiServers: { 'cp-2': OK },
    })

    expect(preflight(aBatch([first], 'roll', true), found)).toEqual([
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (cp-3 is unhealthy)',
    ])
  })
})

describe('the preflight beside other work', () => {
  const [first, second] = [aWorker('w-1'), aWorker('w-2')]
  const otherRole = (node: Partial<NodeRecord>): Member => aWorker('w-1', { machine: { id: 'other-role' }, node })
  const ANNOUNCED = { announcedBy: 'Azure' }
  const silent = aWorker('w-3', { machine: { host: onHost(), power: 'unknown' } })

  it.each<[string, Member, How, number, boolean]>([
    ['the platform will restart one node of the batch', aWorker('w-1', { node: ANNOUNCED }), 'roll', 1, true],
    [
      'that node has rejoined under another name',
      aWorker('w-1', { node: { ...ANNOUNCED, name: 'new' } }),
      'roll',
      1,
      true,
    ],
    ['it will restart another role of that host', otherRole(ANNOUNCED), 'roll', 1, true],
    ['another role shares the broken Node that the batch repairs', otherRole({ ready: 'notReady' }), 'roll', 0, false],
    [
      'a machine is off, which tolerateUnready does not cover',
      aWorker('w-3', { machine: { power: 'stopped' } }),
      'roll',
      1,
      true,
    ],
    ['a silent host is tolerated', silent, 'roll', 1, false],
    [
      'a recovery runs beside a starting machine',
      aWorker('w-3', { machine: { power: 'starting' } }),
      'start',
      0,
      false,
    ],
    [
      'a recovery runs beside an interrupted resize',
      aWorker('w-3', { machine: { operation: 'resize' }, node: { marks: ACTED } }),
      'start',
      0,
      false,
    ],
    [
      'a recovery runs beside an interrupted update of a host',
      aWorker('w-3', { machine: { host: onHost({ isUnconfirmed: true }), operation: 'update' } }),
      'start',
      0,
      false,
    ],
  ])('CKS-12 waits or not if %s', (_, other, how, tolerateUnready, waits) => {
    expect(preflight(aBatch([first, second], how), facts([second, other]), { tolerateUnready }).length > 0).toBe(waits)
  })

  it('CKS-12 offers to skip a silent host', () => {
    expect(preflight(aBatch([first]), facts([first, silent])).at(-1)).toContain('--skip-node')
  })

  it('CKS-12 holds a control node for a worker host that is not Ready', () => {
    const broken = aWorker('w-1', { machine: { host: onHost() }, node: { ready: 'notReady' } })

    expect(
      nodeHoldups(aBatch([aControl('c-1')]), facts([broken]), { tolerateUnready: 0, startStopped: true })[0],
    ).toContain('w-1')
  })
})

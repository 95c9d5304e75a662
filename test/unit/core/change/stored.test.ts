import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { ChangeEvent } from '../../../../src/core/change/events.ts'
import { createdMachines, withStoredChanges } from '../../../../src/core/change/migration.ts'
import { reachedBy } from '../../../../src/core/cluster/reach.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { nameOf } from '../../../../src/core/model/member.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import { emptyBaseline } from '../../../../src/core/workloads/baseline.ts'
import { dataOf, recordOf } from '../../../../src/providers/kubernetes/records/record-data.ts'
import { aRecord, aWorker, inGroup } from '../../../support/builders.ts'
import { Attempts, HOLDER, NOW } from './attempts.ts'
import { EARLIER, type Fields, GPU, INSTANCE, MARKED, nodes, open, seenOf, W1, W2, W3, WITH_SPARES } from './changes.ts'

function recordIn(fixture: string) {
  const { stored } = JSON.parse(
    readFileSync(new URL(`../../../compatibility/fixtures/${fixture}`, import.meta.url), 'utf8'),
  )
  return { data: stored.data, record: recordOf(stored.data, fixture) }
}

describe('the record of the release d6cf829c', () => {
  const instance = (number: number, offering: string, imageVersion: string) =>
    aWorker(`i-${number}`, {
      machine: { id: `workers/${number}`, offering, group: inGroup({ id: 'workers', imageVersion }) },
    })

  it('keeps its unverified instance and its old model, and loses the old key', () => {
    const { data, record } = recordIn('d6cf829c-unverified.json')
    const members = [instance(0, 'Standard_D2s_v3', '13.0.1'), instance(1, 'Standard_D4s_v3', '13.2.0')]
    const machines = members.map(({ machine }) => machine)

    const written = dataOf(withStoredChanges(record, new Attempts(members, record).changes, machines), data)

    const [change] = recordOf(written, 'the record').changes ?? []
    expect(change && reachedBy(change, members, 'added').map(nameOf)).toEqual(['i-1'])
    expect(change?.models.workers?.from).toMatchObject({ offerings: ['Standard_D2s_v3'], imageVersion: '13.0.1' })
    expect(written).not.toHaveProperty('unverified')
  })

  it('keeps the unverified instance of a scale set that this spec does not list', () => {
    const { record } = recordIn('d6cf829c-unverified.json')

    expect(withStoredChanges(record, [], []).unverified).toEqual(['workers/1'])
  })

  it('continues its reboot without a second reboot', () => {
    const { record } = recordIn('d6cf829c-rebooting.json')
    const members = [1, 2].map((number) =>
      aWorker(`w-${number}`, { machine: { id: `m-${number}` }, node: { bootId: 'new' } }),
    )

    expect(new Attempts(members, record).due({ reboot: true })).toEqual(['w-2'])
  })

  it('continues its replacement without the new instances', () => {
    const reboot = { endsWith: HOLDER, bootIds: {}, others: [], replaces: ['workers/0', 'workers/1'] }
    const members = [1, 2].map((number) => instance(number, 'small', '1'))

    expect(new Attempts(members, { reboot }).due({ reboot: 'replace' })).toEqual(['i-1'])
  })
})

describe('the stored change', () => {
  it('has keys that never change', () => {
    expect(['workers/7', 'a-long-name-of-a-virtual-machine'].map(keyOf)).toEqual(['workers/7', 'sxxfd98nkv'])
  })

  it('needs less than half of a ConfigMap for a staged reboot of 5,000 nodes with 3,000 workloads', () => {
    const members = Array.from({ length: 5_000 }, (_, number) =>
      aWorker(`w-${number}`, { machine: { id: `${'v'.repeat(59)}${number}` }, node: { bootId: randomUUID() } }),
    )
    const workloads = Array.from({ length: 3_000 }, (_, number) => ({
      id: `Deployment team-${number}/checkout-service`,
      ...{ ready: 10, wanted: 10, revision: '123', atMs: Date.parse(NOW) },
    }))
    const touched = members.map(({ machine }): ChangeEvent => ({ kind: 'touched', machineId: machine.id, stage: 0 }))
    const attempts = new Attempts(members).begin({ reboot: true, stages: [{ soak: '1h' }] })

    attempts.tell({ kind: 'disturbed', workloads }, ...touched)

    expect(attempts.changes[0]?.touched).toHaveLength(5_000)
    expect(JSON.stringify(dataOf(attempts.record, {})).length).toBeLessThan(2 ** 19)
  })
})

describe('the record beside the open changes', () => {
  const peers = { workers: { ...GPU, taints: [] } }

  it.each<[string, Fields, string[] | undefined, boolean]>([
    ['a scale set has an open change', { groups: ['workers'] }, undefined, true],
    ['an unlisted scale set has an unverified instance', {}, ['other/1'], true],
    ['no scale set has work left', {}, [W1], false],
  ])('keeps what the old nodes offered or not if %s', (_, fields, unverified, isKept) => {
    const record = withStoredChanges(
      aRecord({ peers, unverified }),
      [open(fields), open({ pool: 'gpu' })],
      seenOf(nodes({}, {})).machines,
    )

    expect(record.peers).toEqual(isKept ? peers : null)
  })

  it.each([
    [NOW, [emptyBaseline(NOW, 1)]],
    [undefined, null],
  ])('keeps only the baseline that a change names: %s', (baseline, kept) => {
    const baselines = [EARLIER, NOW].map((at) => emptyBaseline(at, 1))

    const record = withStoredChanges(aRecord({ baselines }), [open({ baseline }), open({ pool: 'gpu' })], [])

    expect(record.baselines).toEqual(kept)
  })

  it.each<[string, Partial<ClusterRecord>, string[]]>([
    ['no rollout has run', {}, []],
    [
      'a change has verified a new instance',
      { changes: [open({ groups: ['workers'], before: [W1], touched: [W2] }), open()] },
      [W2],
    ],
    ['a rollout has left a spare', WITH_SPARES, [W2]],
    ['version 0.3.0 has left an unverified instance', { unverified: [W2] }, [W2]],
  ])('shows which machines may lack a Node if %s', (_, record, ids) => {
    expect([...createdMachines(aRecord(record), seenOf(nodes(INSTANCE, INSTANCE)).machines)]).toEqual(ids)
  })
})

describe('the unfinished work of version 0.3.0', () => {
  const reboot = { endsWith: HOLDER, bootIds: { [W1]: 'b0', [W2]: 'b1', [W3]: 'b1' }, others: [] }
  const NEW_INSTANCE = { kind: 'settings', groups: ['workers'], before: [W1, W2], touched: [] } as const

  it.each<[string, Partial<ClusterRecord>, Fields[]]>([
    [
      'a running reboot',
      { reboot, rollout: HOLDER },
      [{ kind: 'reboot', rollout: HOLDER, provenAt: null, touched: [W1, W2], due: reboot.bootIds }],
    ],
    [
      'an interrupted reboot beside a newer change',
      { reboot, changes: [open()] },
      [{ kind: 'settings' }, { kind: 'reboot', rollout: null, provenAt: null }],
    ],
    ['a trial', { reboot: { ...reboot, endsWith: null } }, [{ rollout: null, provenAt: NOW }]],
    [
      'a running trial',
      { reboot: { ...reboot, endsWith: null }, rollout: HOLDER },
      [{ rollout: null, provenAt: null }],
    ],
    [
      'a replacement',
      { reboot: { ...reboot, bootIds: {}, replaces: [W1] }, unverified: [W3] },
      [NEW_INSTANCE, { kind: 'replace', groups: ['workers'], before: [W1], touched: [W2], due: { [W1]: '' } }],
    ],
    ['spares', WITH_SPARES, [{ ...NEW_INSTANCE, before: [W1] }]],
    [
      'an unverified instance in a newer change',
      { ...WITH_SPARES, unverified: [W3], changes: [open({ touched: [W2, W3] })] },
      [{ ...NEW_INSTANCE, touched: [W2] }],
    ],
  ])('becomes an open change of its own pool: %s', (_, record, changes) => {
    const members = nodes(INSTANCE, { ...INSTANCE, ...MARKED }, INSTANCE, { pool: 'gpu' })

    expect(new Attempts(members, record).changes).toMatchObject(changes)
  })

  it('is stored only once', () => {
    expect(withStoredChanges(aRecord({ reboot }), [], []).reboot).toBeNull()
  })
})

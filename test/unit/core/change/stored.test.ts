import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { ChangeEvent } from '../../../../src/core/change/events.js'
import { withStoredChanges } from '../../../../src/core/change/migration.js'
import { reachedBy } from '../../../../src/core/cluster/reach.js'
import { keyOf } from '../../../../src/core/model/machine-key.js'
import { nameOf } from '../../../../src/core/model/member.js'
import { dataOf, recordOf } from '../../../../src/providers/kubernetes/records/record-data.js'
import { aWorker, inGroup } from '../../../support/builders.js'
import { Attempts, HOLDER, NOW } from './attempts.js'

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

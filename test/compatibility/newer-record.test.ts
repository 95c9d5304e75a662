import { expect, it } from 'vitest'
import { newChange } from '../../src/core/model/change.js'
import { NO_SETTINGS } from '../../src/core/model/pool.js'
import * as current from '../../src/providers/kubernetes/records/record-data.js'
import { aRecord, LARGE } from '../support/builders.js'
import { policyOf } from '../support/steering/policy.js'
import { isInHistory, moduleOf, RELEASES, releasesFrom } from './releases.js'

const GATE = {
  name: 'nodes',
  objects: { apiVersion: 'v1', resource: 'nodes', matchLabels: { a: 'b' } },
  expect: 'true',
}
const RECORD = aRecord({
  pools: { worker: { type: 'worker', select: { kind: 'rest' }, settings: LARGE } },
  poolOrder: ['worker'],
  changes: [{ ...newChange('worker', 'settings', '2026-01-02'), rules: policyOf({ gates: [GATE] }) }],
  unverified: ['workers/7'],
  peers: { workers: { taints: [], daemonSets: [{ namespace: 'kube-system', name: 'csi' }] } },
  lastChange: { rollout: 'a', at: '2026-01-02', pools: { worker: { from: NO_SETTINGS, to: LARGE } }, models: {} },
  reboot: { endsWith: null, bootIds: { 'w-1': 'b1' }, others: [] },
})

it.for(RELEASES)('the release %s reads the current record, and keeps its newer keys', async (release, { skip }) => {
  if (!(await isInHistory(release))) skip(`the git history does not contain ${release}; run git fetch --unshallow`)
  const folder = releasesFrom('19967ced').includes(release) ? 'kubernetes/records' : 'kubernetes'
  const old = await moduleOf<typeof current>(release, `providers/${folder}/record-data`)
  const data = current.dataOf(RECORD, {})

  const written = old.dataOf({ ...old.recordOf(data, 'the record'), state: 'Alert' }, data)

  // This release knows the key `changes`, and writes only the fields that it knows.
  const changes = RECORD.changes?.map((one) => (release === '19967ced' ? { ...one, origin: undefined } : one))
  expect(current.recordOf(written, 'the record')).toEqual({ ...RECORD, changes, state: 'Alert' })
})

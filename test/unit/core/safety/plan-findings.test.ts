import { describe, expect, it } from 'vitest'
import type { Work } from '../../../../src/core/choice/work.ts'
import type { How } from '../../../../src/core/model/batch.ts'
import { NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { stopsTheApi, withApiDowntime } from '../../../../src/core/safety/api-downtime.ts'
import { lastWorkingInPlan } from '../../../../src/core/safety/first-preflight.ts'
import { lockOutRefusal, temporalInsideWarning } from '../../../../src/core/safety/lock-out.ts'
import { versionRefusals } from '../../../../src/core/safety/oldest-kubernetes.ts'
import { datastoreNotes } from '../../../../src/core/safety/sql-datastore.ts'
import { ACTED, aControl, anEtcd, aPod, aWorker, inGroup, several, someFacts } from '../../../support/builders.ts'

const workOn = (member: Member, how: How = 'roll'): Work => ({ member, how, why: 'its size' })

it.each([
  ['v1.19.16', true],
  ['1.9.0', true],
  ['v1.20.0', false],
  ['v1.31.2+k3s1', false],
  ['v2.1.0', false],
  [null, false],
])('a plan refuses Kubernetes %s: %s', (version, isRefused) => {
  expect(versionRefusals(version).map(({ code }) => code)).toEqual(isRefused ? ['kubernetesTooOld'] : [])
})

it.each<[string, number, string, How, boolean]>([
  ['stops servers of k3s without etcd', 2, 'v1.34.3+k3s2', 'roll', true],
  ['only starts them', 2, 'v1.34.3+k3s2', 'start', false],
  ['stops the only one, with SQLite', 1, 'v1.34.3+k3s2', 'roll', false],
  ['stops servers of kubeadm', 2, 'v1.34.3', 'roll', false],
])('a plan warns of an unknown database or not if the rollout %s', (_, count, kubeletVersion, how, warns) => {
  const members = several(count, aControl, 'c', { node: { kubeletVersion } })
  const works = [...members.map((one) => workOn(one, how)), workOn(aWorker('w-1'))]

  expect(datastoreNotes({ members, outsiders: [] }, works).map(({ code }) => code)).toEqual(
    warns ? ['externalDatastore'] : [],
  )
})

it.each<[string, Member, number, boolean]>([
  ['the only control node', aControl('c-1'), 3, true],
  ['its only etcd machine', anEtcd('e-1'), 1, true],
  ['one of its three etcd machines', anEtcd('e-1'), 3, false],
  ['a worker node', aWorker('w-1'), 1, false],
])('CKS-14 a plan announces a downtime of the API or not for %s', (_, member, etcdMachines, isAnnounced) => {
  const members = withApiDowntime([aControl('c-1'), ...several(etcdMachines, anEtcd, 'e')], { acceptApiDowntime: true })

  expect(stopsTheApi(member, { members, outsiders: [] })).toBe(isAnnounced)
})

describe('the last working node of a pool', () => {
  const [last, dead] = [aWorker('w-1'), aWorker('w-3', { node: { ready: 'notReady' } })]
  const cordoned = (marks = NO_MARKS): Member => aWorker('w-2', { node: { unschedulable: true, marks } })

  it.each<[string, Work[], Member[], boolean]>([
    ['the rollout leaves out the broken node', [workOn(last)], [dead], true],
    ['it repairs the broken node', [workOn(last), workOn(dead)], [], false],
    ["the other node keeps an administrator's cordon", [workOn(last), workOn(cordoned())], [], true],
    ['it returns a node of an earlier rollout', [workOn(last), workOn(cordoned(ACTED), 'return')], [dead], false],
    ['the working node is up to date', [], [last, dead], false],
    ['the working node gets a spare', [workOn(aWorker('w-1', { machine: { group: inGroup() } }))], [dead], false],
  ])('fails the plan or not if %s', (_, works, others, fails) => {
    const findings = lastWorkingInPlan(works, someFacts([...works.map(({ member }) => member), ...others]))

    expect(findings.map(({ code }) => code)).toEqual(fails ? ['lastWorkingNode'] : [])
  })
})

it('a plan names the pods and nodes that Temporal may need, and offers to skip these nodes', () => {
  const pods = ['w-2', 'w-1', 'w-2'].map((nodeName) => aPod({ nodeName }))

  expect(lockOutRefusal(pods)).toMatchObject({
    code: 'locksItselfOut',
    remedies: [{ spec: { skipNodes: ['w-1', 'w-2'] } }, { kind: 'relax' }, { kind: 'relax' }],
  })
  expect(temporalInsideWarning('temporal', pods)).toMatchObject({
    code: 'temporalMayNeedTiedPods',
    reason: expect.stringContaining('shop/web-1'),
  })
})

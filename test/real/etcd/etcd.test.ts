import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { whyNoQuorum } from '../../../src/core/cluster/quorum.ts'
import type { EtcdMember } from '../../../src/core/model/etcd.ts'
import type { ControlPlane } from '../../../src/ports/etcd.ts'
import { openEtcd, openEtcdMetrics } from '../../../src/providers/etcd/control-planes.ts'
import { deadline } from '../../support/deadline.ts'
import { whileCollecting } from '../../support/garbage.ts'
import { EtcdMembers } from '../../support/kubernetes/etcd-members.ts'
import { clusterWith } from '../../support/kubernetes/static-pods.ts'
import { freePort } from '../../support/run/ports.ts'
import { waitUntil } from '../../support/wait.ts'

/** The spec lists all etcd members, so noderoll does not need to find them through their pods. */
const NO_PODS = clusterWith()
const QUIET = deadline()
const HEALTHY = { learner: false, health: 'healthy', caughtUp: true, alarms: [] }

let etcd: EtcdMembers
let client: ControlPlane
let metrics: ControlPlane

beforeAll(async () => {
  etcd = await EtcdMembers.start(3)
  client = openEtcd({ options: { members: named('clientUrl'), ...etcd.files } }, NO_PODS)
  metrics = openEtcdMetrics({ options: { members: named('metricsUrl') } }, NO_PODS)
}, 60_000)
afterAll(() => etcd.stop())

/** Returns values for the option `members`, such as `cp1=URL`. These names differ from etcd's own member names. */
function named(url: 'clientUrl' | 'metricsUrl'): string[] {
  return etcd.members.map((member, at) => `cp${at + 1}=${member[url]}`)
}

async function membersOf(plane: ControlPlane): Promise<Record<string, EtcdMember>> {
  const view = await plane.members(QUIET)
  if (view.kind === 'unknown') throw new Error(view.why)
  return Object.fromEntries(view.members.map((member) => [member.name, member]))
}

function leaderOf(members: Record<string, EtcdMember>): string {
  const leading = Object.values(members).filter(({ leader }) => leader)
  expect(leading).toHaveLength(1)
  return leading[0]?.name ?? ''
}

async function ids(): Promise<string[]> {
  const { members } = await etcd.call('cluster/member/list', {})
  return (members as { ID: string }[]).map(({ ID }) => ID).sort()
}

describe('three members of a real etcd', () => {
  it.each([
    ['client', () => client],
    ['metrics', () => metrics],
  ])('CKS-13 are reported as healthy voters with exact ids and one leader, through their %s URLs', async (_, plane) => {
    const members = await membersOf(plane())

    expect(Object.keys(members).sort()).toEqual(['cp1', 'cp2', 'cp3'])
    for (const member of Object.values(members)) expect(member).toMatchObject(HEALTHY)
    expect(
      Object.values(members)
        .map(({ id }) => id)
        .sort(),
    ).toEqual(await ids())
    expect(leaderOf(members)).toBe(leaderOf(await membersOf(client)))
  })

  it.each([
    ['client', () => client],
    ['metrics', () => metrics],
  ])('CKS-13 are reported as one unknown and two healthy if one hangs, through their %s URLs', async (_, plane) => {
    const follower = followerOf(await membersOf(client))
    const { process } = etcd.members[Number(follower.slice(2)) - 1] as EtcdMembers['members'][number]
    process.pause()
    try {
      const members = await whileCollecting(membersOf(plane()))

      const { [follower]: hung, ...others } = members
      expect(hung).toMatchObject({ health: 'unknown', caughtUp: false })
      expect(Object.values(others)).toMatchObject([HEALTHY, HEALTHY])
    } finally {
      process.resume()
    }
    await waitUntil(async () => (await membersOf(client))[follower]?.health === 'healthy', {
      for: `${follower} to be healthy again`,
    })
  })

  it('CKS-13 are listed together with a learner that has never started, whose health is unknown', async () => {
    const peerURLs = [`http://127.0.0.1:${await freePort()}`]
    // etcd accepts a new member only after all members have been connected for some seconds.
    const { member } = await waitUntil(() => etcd.call('cluster/member/add', { peerURLs, isLearner: true }), {
      for: 'etcd to take a learner',
    })
    const { ID } = member as { ID: string }
    try {
      const members = await membersOf(client)

      expect(Object.values(members)).toHaveLength(4)
      expect(Object.values(members).find(({ id }) => id === ID)).toMatchObject({
        learner: true,
        health: 'unknown',
        caughtUp: false,
        leader: false,
      })
    } finally {
      await etcd.call('cluster/member/remove', { ID })
    }
  })

  it('CKS-13 may not leave while a member that the spec names is missing from the member list', async () => {
    const nobody = `cp4=https://127.0.0.1:${await freePort()}`
    const members = [...named('clientUrl'), nobody]
    const view = await openEtcd({ options: { members, ...etcd.files } }, NO_PODS).members(QUIET)

    expect(whyNoQuorum([], view, ['cp1'])).toBe(
      'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (cp4 is missing from the member list)',
    )
  })

  it('CKS-13 report an alarm only for the member that raised it', async () => {
    const { cp2 } = await membersOf(client)
    const alarm = { memberID: cp2?.id, alarm: 'NOSPACE' }
    await etcd.call('maintenance/alarm', { action: 'ACTIVATE', ...alarm })
    try {
      const members = await membersOf(client)

      expect(members.cp2).toMatchObject({ alarms: ['NOSPACE'] })
      expect([members.cp1?.alarms, members.cp3?.alarms]).toEqual([[], []])
    } finally {
      await etcd.call('maintenance/alarm', { action: 'DEACTIVATE', ...alarm })
    }
  })

  it('CKS-13 transfer the leadership, but only from the current leader', async () => {
    const before = leaderOf(await membersOf(client))
    const follower = followerOf(await membersOf(client))

    expect(await client.handOverFrom(follower, QUIET)).toEqual({ kind: 'notLeading' })
    expect(leaderOf(await membersOf(client))).toBe(before)
    const handed = await client.handOverFrom(before, QUIET)
    const after = leaderOf(await membersOf(client))

    expect(handed).toEqual({ kind: 'handedOver', to: after })
    expect(after).not.toBe(before)
    expect(await metrics.handOverFrom(after, QUIET)).toMatchObject({ kind: 'cannot' })
  })
})

describe('etcd members that cannot be read', () => {
  it('CKS-13 are reported as unknown with the reason, not as an empty list', async () => {
    const nobody = `https://127.0.0.1:${await freePort()}`
    const plane = openEtcd({ options: { members: [`cp1=${nobody}`], ...etcd.files } }, NO_PODS)

    expect(await plane.members(QUIET)).toEqual({
      kind: 'unknown',
      why: expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+\/v3\/\S+: connect ECONNREFUSED/),
    })
    expect(await plane.handOverFrom('cp1', QUIET)).toMatchObject({ kind: 'cannot' })
  })

  it('CKS-13 are reported as unknown if the client certificate or the CA file is missing', async () => {
    const { caFile } = etcd.files
    const bare = openEtcd({ options: { members: named('clientUrl'), caFile } }, NO_PODS)
    const lost = openEtcd({ options: { members: named('clientUrl'), caFile: '/no/such/ca.crt' } }, NO_PODS)

    expect(await bare.members(QUIET)).toMatchObject({
      kind: 'unknown',
      why: expect.stringContaining('if etcd requires a client certificate, set etcd.certFile'),
    })
    expect(await lost.members(QUIET)).toMatchObject({
      kind: 'unknown',
      why: expect.stringContaining('/no/such/ca.crt'),
    })
  })
})

function followerOf(members: Record<string, EtcdMember>): string {
  const follower = Object.values(members).find(({ leader }) => !leader)
  if (follower === undefined) throw new Error('there is no follower')
  return follower.name
}

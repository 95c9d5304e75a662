import { expect, it, onTestFinished } from 'vitest'
import { type EtcdCluster, openEtcdApiServer } from '../../../src/providers/etcd/control-planes.ts'
import { aNode } from '../../support/builders.ts'
import { deadline } from '../../support/deadline.ts'
import { standIn } from '../../support/kubernetes/stand-in.ts'
import { apiServerPod, clusterWith } from '../../support/kubernetes/static-pods.ts'

const LOCAL = '--etcd-servers=https://127.0.0.1:2379'

it.each([
  ['healthy', 'passed', '[+]ping ok\n[+]etcd ok\nreadyz check passed\n'],
  ['unhealthy', 'failed', '[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n'],
  ['unknown', 'was excluded', '[+]ping ok\n[+]etcd excluded: ok\nreadyz check passed\n'],
  ['unknown', 'is missing', 'ok'],
])('CKS-13 reports an etcd member as %s if the etcd check of its API server %s', async (health, _, text) => {
  const server = await standIn((_path, outgoing) => outgoing.end(text))
  onTestFinished(() => server.stop())
  const plane = openEtcdApiServer(
    { options: { apiServers: [`cp1=${server.url}`] } },
    clusterWith([apiServerPod('cp1', LOCAL)]),
  )

  expect(await plane.members(deadline())).toMatchObject({ members: [{ name: 'cp1', health }] })
})

/** Reads the members beside two API servers that both report a working etcd. */
async function membersOf(cluster: EtcdCluster, options: object = {}) {
  const apiServers: string[] = []
  for (const name of ['cp1', 'cp2']) {
    const server = await standIn((_path, outgoing) => outgoing.end('[+]etcd ok\n'))
    onTestFinished(() => server.stop())
    apiServers.push(`${name}=${server.url}`)
  }
  const view = await openEtcdApiServer({ options: { apiServers, ...options } }, cluster).members(deadline())
  return view.kind === 'unknown' ? view.why : view.members.map(({ name, health }) => `${name} ${health}`).join(', ')
}

it.each([
  ['localhost', ['--etcd-servers', 'https://localhost:2379'], /^cp1 healthy/],
  ['its own address', ['--etcd-servers=https://[fd00::1]:2379', '--advertise-address=fd00::1'], /^cp1 healthy/],
  ['a list of members', [`${LOCAL},https://192.0.2.2:2379`], /does not use only its own/],
  ['a repeated option', ['--etcd-servers=https://192.0.2.2:2379', LOCAL], /does not use only its own/],
  ['a load balancer', ['--etcd-servers=https://etcd.example:2379'], /does not use only its own/],
])('CKS-13 believes the static pod, not the spec, if an API server reaches etcd by %s', async (_, args, says) => {
  expect(await membersOf(clusterWith([apiServerPod('cp1', ...args)]), { localMembers: true })).toMatch(says)
})

it('CKS-13 counts no member as healthy without a static pod or a confirmation', async () => {
  expect(await membersOf(clusterWith())).toMatch(/confirm this with etcd.localMembers: true/)
  expect(await membersOf(clusterWith([apiServerPod('cp1', LOCAL)]))).toBe('cp1 healthy, cp2 unknown')
  expect(await membersOf(clusterWith(), { localMembers: true })).toBe('cp1 healthy, cp2 healthy')
})

it('CKS-13 reports no member on a control-plane node that lacks the etcd role', async () => {
  const nodes = [{ ...aNode('cp1'), etcdRole: true }, aNode('cp2')]

  expect(await membersOf(clusterWith([], nodes), { localMembers: true })).toBe('cp1 healthy')
})

import { describe, expect, it } from 'vitest'
import { cannotLoseANode, expectedVoters } from '../../../../src/core/cluster/quorum.ts'
import type { EtcdView } from '../../../../src/core/model/etcd.ts'
import type { ClusterNodes } from '../../../../src/core/model/member.ts'
import { quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import { otherVersions, upgradeProblems } from '../../../../src/core/tasks/versions.ts'
import { taskField, taskProblems, toTask } from '../../../../src/spec/task.ts'
import { aBatchNode, aControl, aVoter, etcdOf, onHost, several } from '../../../support/builders.ts'

const K3S = { kubeletVersion: 'v1.34.3+k3s2' }
const servers = (count: number, more: Parameters<typeof aControl>[1] = { node: K3S }): ClusterNodes => ({
  members: several(count, (name) => aControl(name, more), 'c'),
  outsiders: [],
})

describe('CKS-13 servers without etcd', () => {
  it.each<[string, ClusterNodes, number, boolean]>([
    ['two of k3s with a database', servers(2), 0, true],
    ['one of k3s with SQLite', servers(1), 0, false],
    ['two of k3s with the etcd label', servers(2, { node: { ...K3S, etcdRole: true } }), 2, false],
    [
      'two with a member, but no label',
      servers(2, { node: K3S, machine: { host: onHost({ role: 'control', servers: { etcd: 'withNode' } }) } }),
      2,
      false,
    ],
    ['two of kubeadm', servers(2, { node: { kubeletVersion: 'v1.34.3' } }), 2, false],
  ])('%s', (_, cluster, voters, mayStop) => {
    expect([expectedVoters(cluster).length, cannotLoseANode('control', cluster) === null]).toEqual([voters, mayStop])
  })

  it('keep the quorum of an etcd that answers, although no Node has its label', () => {
    const first = aBatchNode(aControl('c-1'), 'roll', { etcdMember: false })
    const ok = { kind: 'ok' } as const
    const holdups = (etcd: EtcdView) =>
      quorumHoldups([first], { ...servers(2), etcd, etcdReady: ok, apiServers: { 'c-2': ok } })

    expect(holdups({ kind: 'unknown', why: 'no etcd runs on c-1' })).toEqual([])
    expect(holdups(etcdOf([aVoter('c-1', { leader: true }), 'c-2']))).toEqual([expect.stringContaining('needs 2 of 2')])
  })
})

describe('a version with a suffix', () => {
  it.each([
    ['v1.34.3', false, false],
    ['v1.34.3+k3s2', false, false],
    ['v1.34.3+k3s10', true, false],
    ['v1.34.4+k3s1', true, false],
    ['v1.34.3+k3s1', true, true],
  ])('compares +k3s2 with %s', (kubernetesVersion, isDue, isRefused) => {
    const wanted = toTask(taskField.parse({ path: './own', kubernetesVersion }) ?? '').kubernetesVersion ?? ''
    const versions = { own: new Map(), any: null }

    expect(otherVersions(aControl('c-1', { node: K3S }), versions, wanted).length > 0).toBe(isDue)
    expect(upgradeProblems(servers(3), undefined, versions, wanted).length > 0).toBe(isRefused)
  })

  it('is refused for kubeadm', () => {
    const problems = taskProblems(
      { name: 'kubeadm', kubernetesVersion: '1.34.3+k3s1' },
      { provider: 'ssh', options: {} },
    )

    expect([...problems]).toMatchObject([{ where: 'task.kubernetesVersion' }])
  })
})

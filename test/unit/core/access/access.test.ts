import { describe, expect, it } from 'vitest'
import {
  type Access,
  accessProblems,
  isListed,
  type Reference,
  referencesIn,
} from '../../../../src/core/access/access.ts'
import type { Target } from '../../../../src/core/model/spec.ts'

const SUBSCRIPTION = '1b0a9c8e-0000-4000-8000-00000000000A'

describe('the access file of a worker', () => {
  it.each<[string, Reference['part'], string, Access, boolean]>([
    ['an SSH host, without a list', 'sshHosts', '10.0.0.1:22', {}, false],
    ['an SSH host that is listed without a port', 'sshHosts', '10.0.0.1:22', { sshHosts: ['10.0.0.1'] }, true],
    ['another port of an SSH host', 'sshHosts', '10.0.0.1:2222', { sshHosts: ['10.0.0.1'] }, false],
    ['any port of an SSH host', 'sshHosts', '[fd00::1]:2222', { sshHosts: ['[fd00::1]:*'] }, true],
    ['a kubeconfig, without an access file', 'kubeconfigs', '/etc/prod.yaml', {}, false],
    [
      'a kubeconfig that the access file lists',
      'kubeconfigs',
      '/etc/prod.yaml',
      { kubeconfigs: ['/etc/prod.yaml'] },
      true,
    ],
    [
      'a kubeconfig in a folder that the access file lists',
      'kubeconfigs',
      '/etc/k/prod.yaml',
      { kubeconfigs: ['/etc/k'] },
      true,
    ],
    [
      'a kubeconfig in a folder whose name only starts like a listed folder',
      'kubeconfigs',
      '/etc/k8s/prod.yaml',
      { kubeconfigs: ['/etc/k'] },
      false,
    ],
    [
      'a certificate, if only its folder is listed for kubeconfigs',
      'files',
      '/etc/k/ca.crt',
      { kubeconfigs: ['/etc/k'] },
      false,
    ],
    ['an API server, without an access file', 'endpoints', 'https://10.0.0.5:6443', {}, false],
    [
      'an etcd member that the access file lists',
      'etcd',
      'https://10.0.0.5:2379',
      { etcd: ['https://10.0.0.5:2379'] },
      true,
    ],
    [
      'an API server that is listed only as an etcd member',
      'endpoints',
      'https://10.0.0.5',
      { etcd: ['https://10.0.0.5'] },
      false,
    ],
    ['simulated machines, without an access file', 'urls', 'http://127.0.0.1:1', {}, false],
    ['an Azure subscription, without an access file', 'azureSubscriptions', SUBSCRIPTION, {}, true],
    [
      'an Azure subscription that is listed in another letter case',
      'azureSubscriptions',
      SUBSCRIPTION,
      { azureSubscriptions: [SUBSCRIPTION.toLowerCase()] },
      true,
    ],
    [
      'an Azure subscription that the access file does not list',
      'azureSubscriptions',
      SUBSCRIPTION,
      { azureSubscriptions: [] },
      false,
    ],
  ])('decides whether a spec may use %s', (_, part, value, access, expected) => {
    expect(isListed({ where: 'x', part, value }, access)).toBe(expected)
  })
})

describe('files, addresses and subscriptions in a spec', () => {
  const target: Target = {
    cluster: 'prod',
    kubernetes: {
      ...{ kind: 'kubeconfig', path: '/etc/prod.yaml', context: null, namespace: 'kube-system' },
      endpoints: ['https://10.0.0.6:6443'],
    },
    machines: { provider: 'azure-vm', options: { subscriptionId: SUBSCRIPTION, resourceGroup: 'prod' } },
    etcd: {
      provider: 'etcd',
      options: { members: ['a=https://10.0.0.5:2379', 'b=https://10.0.0.6:2379'], caFile: '/etc/a b.crt' },
    },
  }
  const references = referencesIn(
    target,
    { subscriptionId: 'azureSubscriptions' },
    { members: 'etcd', apiServers: 'endpoints', caFile: 'files' },
  )

  it('are all collected for the access check', () => {
    expect(references.map(({ where, part, value }) => `${where} ${part} ${value}`)).toEqual([
      'kubernetes.kubeconfig kubeconfigs /etc/prod.yaml',
      'kubernetes.endpoints endpoints https://10.0.0.6:6443',
      `machines.subscriptionId azureSubscriptions ${SUBSCRIPTION}`,
      'etcd.members etcd https://10.0.0.5:2379',
      'etcd.members etcd https://10.0.0.6:2379',
      'etcd.caFile files /etc/a b.crt',
    ])
  })

  it('include the kubeconfig for every kind of access except inCluster', () => {
    const forged = { ...target.kubernetes, kind: 'other' } as unknown as Target['kubernetes']
    const inCluster = { kind: 'inCluster', endpoints: [], namespace: 'kube-system' } as const

    expect(referencesIn({ ...target, kubernetes: forged }, {}, {})).toContainEqual(references[0])
    expect(referencesIn({ ...target, kubernetes: inCluster }, {}, {})).toEqual([])
  })

  it('InvalidSpec reports one problem for each field, with the line to add to the access file', () => {
    const problems = accessProblems(references.filter(({ where }) => where.startsWith('etcd.')))

    expect(problems).toEqual([
      {
        where: 'etcd.members',
        what: 'this worker is not allowed to use https://10.0.0.5:2379, https://10.0.0.6:2379',
        fix: expect.stringMatching(
          /NODEROLL_ACCESS_FILE\) .*: etcd: \[https:\/\/10\.0\.0\.5:2379, https:\/\/10\.0\.0\.6:2379\]$/,
        ),
      },
      {
        where: 'etcd.caFile',
        what: 'this worker is not allowed to use /etc/a b.crt',
        fix: expect.stringMatching(/: files: \["\/etc\/a b\.crt"\]$/),
      },
    ])
  })
})

import { describe, expect, it } from 'vitest'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { whyAnotherHost } from '../../../src/providers/etcd/on-hosts/control-hosts.ts'
import { apiServerEndpoint, etcdEndpoint, etcdPorts } from '../../../src/providers/etcd/on-hosts/endpoints.ts'
import { reportIn } from '../../../src/providers/etcd/on-hosts/processes.ts'
import { asSshHosts } from '../../../src/providers/ssh/recognize.ts'
import { aNode } from '../../support/builders.ts'

/** Each text is the command of one process. */
function running(...commands: string[]): ReturnType<typeof reportIn>['processes'] {
  const lines = commands.flatMap((command, pid) => {
    const words = command.split(' ')
    return [`process ${pid} ${words[0]}`, ...words.map((word) => `argument ${word}`)]
  })
  return reportIn(lines.join('\n')).processes
}

describe('the servers on a host', () => {
  it.each<[string, string[], object | undefined]>([
    ['defaults', ['etcd'], { url: 'http://localhost:2379', listens: 'localhost' }],
    [
      'a load balancer as the advertised address',
      ['etcd -listen-client-urls https://10.0.0.1:2379 --advertise-client-urls=https://lb:2379'],
      { url: 'https://lb:2379', listens: '10.0.0.1' },
    ],
    ['all IPv6 addresses', ['etcd --listen-client-urls=http://[::]:2379'], { listens: '[::1]' }],
    ['a port for HTTP', ['etcd --listen-client-http-urls=http://127.0.0.1:2382'], { port: '2382' }],
    ['a client certificate', ['etcd --cert-file=a --client-cert-file=b'], { serverCertFile: 'a', certFile: 'b' }],
    [
      'the port that the API server uses',
      ['etcd', 'etcd --listen-client-urls=http://127.0.0.1:4001', 'kube-apiserver --etcd-servers=http://a:4001'],
      { pid: '1', port: '4001' },
    ],
    ['only the etcd of a network plugin', ['etcd --listen-client-urls=http://0.0.0.0:6666'], undefined],
    ['only a proxy', ['etcd grpc-proxy start'], undefined],
  ])('etcd with %s', (_, commands, expected) => {
    const processes = running(...commands)
    expect(etcdEndpoint(processes, etcdPorts(processes))).toEqual(expected && expect.objectContaining(expected))
  })

  it.each([
    ['--advertise-address=10.0.0.9', { url: 'https://10.0.0.9:6443', listens: '127.0.0.1' }],
    ['--bind-address=fd00::1 --secure-port=443', { url: 'https://[fd00::1]:443', listens: '[fd00::1]' }],
  ])('an API server with %s', (flags, expected) => {
    expect(apiServerEndpoint(running(`kube-apiserver ${flags}`))).toMatchObject(expected)
  })
})

describe('CKS-13 the host that answers for a name', () => {
  const nodes = [aNode('c-1', { bootId: 'b1' }), aNode('c-2', { bootId: 'b2' }), aNode('c-3', { bootId: null })]

  it.each<[string, string, string, string, RegExp | null]>([
    ['has the boot id of the Node', 'c-1', 'b1', 'other', null],
    ['has the boot id of another Node', 'c-1', 'b2', 'c-1', /leads to the node c-2/],
    ['has only the name of the Node', 'c-1', 'b9', 'c-1', /another boot id/],
    ['has the name of a Node without a boot id', 'c-3', 'b9', 'c-3', null],
    ['has the name of a machine without a Node', 'etcd-1', 'b9', 'ETCD-1.example.org', null],
    ['has another name than that machine', 'etcd-1', 'b9', 'etcd-2', /a host with the name etcd-2/],
  ])('%s', (_, name, bootId, hostname, why) => {
    expect(whyAnotherHost(name, { bootId, hostname }, nodes)).toEqual(why && expect.stringMatching(why))
  })
})

describe('the hosts that init writes', () => {
  const control = (number: number, more: Partial<NodeRecord> = {}): NodeRecord =>
    aNode(`c-${number}`, { controlPlane: true, addresses: [`c-${number}`, `10.0.0.${number}`], ...more })
  const worker = aNode('w-1', { addresses: ['fd00::1'] })
  const masters = ['c-1=10.0.0.1', 'c-2=10.0.0.2']

  it.each<[string, string[], string[] | undefined]>([
    ['in static pods', [], undefined],
    ['that is an SQL database behind a socket', ['unixs://kine.sock'], undefined],
    ['on the loopback address', ['https://127.0.0.1:2379'], undefined],
    ['as a service on each control node', ['https://10.0.0.2:2379', 'https://10.0.0.1:2379'], undefined],
    ['on other hosts too', ['https://10.0.0.1:2379', 'https://etcd-2:2379'], ['c-1=10.0.0.1', 'etcd-2']],
  ])('for etcd %s', (_, etcdServers, etcd) => {
    const machines = asSshHosts([control(1), control(2), worker], etcdServers)

    expect(machines.options).toMatchObject({ masters, nodes: ['w-1=[fd00::1]'] })
    expect(machines.options.etcd).toEqual(etcd)
  })

  it.each(['v1.31.2+k3s1', 'v1.26.10+rke2r2'])('include the servers of %s', (kubeletVersion) => {
    const servers = [1, 2].map((number) => control(number, { kubeletVersion, etcdRole: true }))

    expect(asSshHosts(servers, []).options).toEqual({ masters })
  })
})

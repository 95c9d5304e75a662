import { expect, it } from 'vitest'
import { matchMachines } from '../../../../src/core/cluster/membership.ts'
import { aMachine, aNode, onHost } from '../../../support/builders.ts'

/** Each Node and each host is `name` or `name=address`. */
it.each([
  ['a long host name', ['w-1'], ['W-1.example.org'], ['W-1.example.org']],
  ['a long node name', ['w-1.example.org'], ['w-1'], ['w-1']],
  ['an address as the host name', ['w-1=192.0.2.1'], ['192.0.2.1', '192.0.2.2'], ['192.0.2.1']],
  ['an address as the node name', ['192.0.2.1'], ['a=192.0.2.1'], ['a']],
  ['two hosts with one short name', ['w-1'], ['w-1.a', 'w-1.b'], ['']],
  ['two such hosts, and an address', ['w-1=192.0.2.2'], ['w-1.a', 'w-1.b=192.0.2.2'], ['w-1.b']],
  ['two domains', ['w-1.a'], ['w-1.b'], ['']],
  ['two Nodes with one address', ['a=192.0.2.1', 'b=192.0.2.1'], ['192.0.2.1'], ['', '']],
  ['a host that has the name of another Node', ['w-1', 'w-1.a'], ['w-1.a'], ['', 'w-1.a']],
])('CKS-00 matches Nodes and hosts with %s', (_, nodes, hosts, found) => {
  const parts = (texts: string[]) => texts.map((text) => text.split('='))
  const matches = matchMachines(
    parts(nodes).map(([name = '', ...addresses]) => aNode(name, { addresses })),
    parts(hosts).map(([name = '', address = name]) => aMachine(name, { providerId: null, host: onHost({ address }) })),
  )
  expect([...matches.values()].map((machines) => machines.map(({ name }) => name).join())).toEqual(found)
})

import { expect, it } from 'vitest'
import { identityAmong } from '../../../../src/core/hosts/identity.ts'
import type { HostFacts } from '../../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { aNode, onHost } from '../../../support/builders.ts'

const idsOf = (at: number) => ({ bootId: `boot-${at}`, osId: `os-${at}`, systemUuid: `uuid-${at}` })
const CLONED = { osId: 'image', systemUuid: 'vendor' }
const REBOOTED = { ...idsOf(1), bootId: 'new' }
const SILENT = { ready: 'unknown' } as const

it.each<[string, Partial<HostFacts>, Partial<NodeRecord>, string]>([
  ['its own host', idsOf(1), {}, 'same'],
  ['its own host, cloned', { ...idsOf(1), ...CLONED }, CLONED, 'same'],
  ['a kubelet in a container with another machine id', { ...idsOf(1), osId: 'outer' }, {}, 'same'],
  ['a host that has just rebooted', REBOOTED, {}, 'same'],
  ['the same, with a UUID in capitals', { bootId: 'new', systemUuid: 'UUID-1' }, {}, 'same'],
  ['the same, without a UUID', { bootId: 'new', osId: 'os-1' }, {}, 'same'],
  ['the same, with a machine id for each boot', { ...REBOOTED, osId: 'fresh' }, {}, 'same'],
  ['the same, with a cloned machine id', { ...REBOOTED, osId: 'image' }, { osId: 'image' }, 'same'],
  ['the same, with only cloned ids', { ...REBOOTED, ...CLONED }, CLONED, 'unproven'],
  ['the same, on other hardware', { ...REBOOTED, systemUuid: 'moved' }, {}, 'unproven'],
  ['a clone whose kubelet is down', { ...REBOOTED, ...CLONED }, { ...CLONED, ...SILENT }, 'same'],
  ['a new installation whose kubelet is down', { ...idsOf(9), address: '192.0.2.1' }, SILENT, 'same'],
  ['swapped addresses', idsOf(2), {}, 'other w-2'],
  ['swapped clones', { ...idsOf(2), ...CLONED }, CLONED, 'other w-2'],
  ['swapped, and just rebooted', { ...idsOf(2), bootId: 'new' }, {}, 'other w-2'],
  ['swapped silent clones', { bootId: 'new', address: '192.0.2.2' }, { ...CLONED, ...SILENT }, 'other w-2'],
  ['a host of another cluster', idsOf(9), {}, 'other null'],
  ['the same, at the same address', { ...idsOf(9), address: '192.0.2.1' }, {}, 'other null'],
  ['the same, while the Node is down', idsOf(9), SILENT, 'other null'],
  ['the same, from the same image', { ...idsOf(9), ...CLONED }, CLONED, 'unproven'],
])('compares the Node w-1 with %s', (_, host, all, expected) => {
  const nodes = [1, 2].map((at) => aNode(`w-${at}`, { ...idsOf(at), addresses: [`192.0.2.${at}`], ...all }))

  const found = identityAmong(nodes)(onHost({ address: 'host.example.org', ...host }), nodes[0] ?? null)

  expect(Object.values(found).map(String).join(' ')).toBe(expected)
})

it.each([
  ['runs a Node under another name', idsOf(1), { kind: 'other', is: 'w-1' }],
  ['is only a clone of a Node', { ...idsOf(1), bootId: 'own' }, { kind: 'same' }],
])('judges a host without a Node that %s', (_, host, expected) => {
  expect(identityAmong([aNode('w-1', idsOf(1))])(onHost(host), null)).toEqual(expected)
})

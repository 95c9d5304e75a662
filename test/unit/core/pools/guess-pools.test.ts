import { expect, it } from 'vitest'
import { guessWorkerPools } from '../../../../src/core/pools/guess-pools.ts'
import { aMachine, aNode } from '../../../support/builders.ts'

const BY_SIZE = ['worker-pool-1', 'worker']

it.each<[string, string, string[], string[]]>([
  ['a label that names pools', 'example.com/node-pool', ['a', 'b', 'b'], ['a', 'b-pool-1', 'b-pool-2']],
  ['a label that separates the sizes', 'tier', ['web', 'web', 'db'], ['db', 'web']],
  ['a label that mixes the sizes', 'rack', ['a', 'b', 'b'], BY_SIZE],
  ['a label that changes with the size', 'node.kubernetes.io/instance-type', ['s', 's', 'l'], BY_SIZE],
  ['a label that one node lacks', 'pool', ['a', 'b'], BY_SIZE],
  ['a label with one value', 'pool', ['a', 'a', 'a'], BY_SIZE],
  ['reserved names', 'pool', ['etcd', '1', 'constructor'], ['worker-1', 'worker-constructor', 'worker-etcd']],
])('guesses the pools of workers with %s', (_, key, values, names) => {
  const machines = ['small', 'small', 'large'].map((offering, at) => aMachine(`w-${at}`, { offering }))
  const nodes = machines.map(({ name }, at) => aNode(name, { labels: values[at] ? { [key]: values[at] } : {} }))

  expect(guessWorkerPools(nodes, machines).map(({ name }) => name)).toEqual(names)
})

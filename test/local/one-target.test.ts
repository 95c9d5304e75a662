import { expect, it } from 'vitest'
import { checkRollout } from '../../src/client/check-request.ts'
import { ownQueue } from '../../src/local/own-queue.ts'
import type { Executions } from '../../src/ports/executions.ts'
import { worldOfOneTarget } from '../../src/worker/one-target.ts'

const kubernetes = { kubeconfig: 'prod.kubeconfig', context: 'prod' }
const machines = { provider: 'ssh', inventory: 'hosts.ini', release: 'release' }
const targetWith = (changes: object) => checkRollout({ cluster: 'prod', kubernetes, machines, ...changes }).target
const world = worldOfOneTarget({} as Executions, {}, targetWith({}))

it('the worker of run allows the files of its spec without an access file, in any order of the fields', () => {
  const reordered = targetWith({ machines: Object.fromEntries(Object.entries(machines).reverse()) })

  expect(world.checkTarget(reordered)).toEqual([])
  expect(ownQueue(reordered)).toBe(ownQueue(targetWith({})))
})

it.each([
  ['name', { cluster: 'test' }],
  ['context', { kubernetes: { ...kubernetes, context: 'test' } }],
  ['provider option', { machines: { ...machines, user: 'ada' } }],
  ['etcd', { etcd: { provider: 'etcd-api-server' } }],
])('the worker of run refuses a target with another %s', async (_, changes) => {
  const other = targetWith(changes)

  expect(world.checkTarget(other)).toHaveLength(1)
  await expect(world.connect(other)).rejects.toThrow('must equal the spec of prod')
  expect(ownQueue(other)).not.toBe(ownQueue(targetWith({})))
})

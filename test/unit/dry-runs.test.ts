import { expect, it } from 'vitest'
import { trySuccessors } from '../../src/activities/plan/dry-runs.ts'
import { PortError } from '../../src/ports/errors.ts'
import { aPod } from '../support/builders.ts'

const PODS = ['cart', 'web'].map((name) =>
  aPod({ name, controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name } }),
)

function tryWith(error: Error) {
  const trySuccessor = async ({ name }: { name: string }) =>
    name === 'cart' ? Promise.reject(error) : { why: 'denied', isCertain: true }
  const step = { connections: { cluster: { isAllowed: async () => true, trySuccessor } }, attempt: {} }
  return trySuccessors(step as never, PODS, 10)
}

it('a dry run without an answer leaves only its own workload untried', async () => {
  const { denials, tried, untried } = await tryWith(new PortError('unreachable', 'the webhook has timed out'))

  expect([[...denials.keys()], tried, untried]).toEqual([[expect.stringContaining('/web')], 1, 1])
})

it('a dry run hides no bug', async () => {
  await expect(tryWith(new TypeError('a bug'))).rejects.toThrow('a bug')
})

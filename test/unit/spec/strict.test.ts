import { expect, expectTypeOf, it } from 'vitest'
import { z } from 'zod'
import { parseStrictRollout, type StrictRolloutRequest, strictJsonSchema } from '../../../src/client/strict-spec.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { request } from './requests.ts'

const jsonSchema = z.fromJSONSchema(JSON.parse(JSON.stringify(strictJsonSchema())))

it.each<[StrictRolloutRequest['machines'], boolean]>([
  [{ provider: 'cloudstack', cluster: 'a' }, true],
  [{ provider: 'ssh', nodes: ['w-1'], serial_nodes: '20%' }, true],
  // @ts-expect-error The provider is misspelt.
  [{ provider: 'azurevm' }, false],
  // @ts-expect-error A required option is missing.
  [{ provider: 'azure-vm', resourceGroup: 'a' }, false],
  // @ts-expect-error The option belongs to another provider.
  [{ provider: 'cloudstack', cluster: 'a', inPlace: 'update' }, false],
])('the type, the JSON Schema and the parser agree on %j', (machines, isValid) => {
  expectTypeOf<StrictRolloutRequest>().toExtend<RolloutRequest>()
  expect(jsonSchema.safeParse(request({ machines })).success).toBe(isValid)
  expect(parseStrictRollout(request({ machines })).ok).toBe(isValid)
})

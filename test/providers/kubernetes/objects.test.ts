import { expect, it } from 'vitest'
import { z } from 'zod'
import type { Answer } from '../../../src/providers/kubernetes/client/call.ts'
import { objectIn } from '../../../src/providers/kubernetes/client/objects.ts'

it('leaves out the managed fields of an answer, and no text that looks like them', () => {
  const managedFields = [{ manager: 'a]b\\', fieldsV1: { 'f:podIPs': { 'k:{"ip":"[::1]"}': {} } } }, { manager: 'c' }]
  const annotations = { applied: JSON.stringify({ name: 'web', managedFields }) }
  const kept = { metadata: { annotations }, spec: { containers: [{ name: 'main' }] } }
  const text = JSON.stringify({ ...kept, metadata: { annotations, managedFields } })

  expect(objectIn({ code: 200, text } as Answer, z.unknown(), 'read a pod')).toEqual(kept)
})

import type { z } from 'zod'
import type { WrittenMap } from './written.ts'

export type JsonSchema = z.core.JSONSchema.BaseSchema

/** The forms that a field may have. The list is empty for an unknown field. */
export type Expected = readonly JsonSchema[]

export function formsOf(schema: unknown): Expected {
  if (typeof schema !== 'object' || schema === null) return []
  const { anyOf, oneOf, ...own } = schema as JsonSchema
  const branches = anyOf ?? oneOf
  return branches === undefined ? [own] : branches.flatMap(formsOf).map((form) => ({ ...own, ...form }))
}

export function withType(expected: Expected, ...types: readonly string[]): Expected {
  return expected.filter(({ type = [] }) => [type].flat().some((one) => types.includes(one)))
}

/** Of several kinds of objects, keeps those whose fixed fields match, such as `provider: ssh`. */
export function matching(expected: Expected, { fields }: WrittenMap): Expected {
  const objects = withType(expected, 'object')
  if (objects.length < 2) return objects
  return objects.filter(({ properties = {} }) =>
    Object.entries(properties).every(([name, field]) => {
      const written = fields.get(name)
      const fixed = typeof field === 'object' ? field.const : undefined
      return typeof fixed !== 'string' || written?.kind !== 'scalar' || written.text === fixed
    }),
  )
}

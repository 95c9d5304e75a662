import { badRequest } from '../objects/api-error.ts'
import { type ApiObject, isJsonObject } from '../objects/api-object.ts'
import type { Resource } from '../objects/resource.ts'

interface Requirement {
  readonly field: string
  readonly negated: boolean
  readonly value: string
}

export interface FieldSelector {
  matches(object: ApiObject): boolean
  /** The object name that the selector requires. Null if the selector does not require a name. */
  readonly name: string | null
}

/**
 * Parses a selector such as `metadata.name=w-1,spec.nodeName!=`. Throws `ApiError` if the kind does not support a
 * field.
 */
export function parseFieldSelector(text: string, resource: Resource): FieldSelector {
  const requirements = text
    .split(',')
    .filter((part) => part.trim() !== '')
    .map((part) => parseRequirement(part.trim(), resource))
  const named = requirements.find(({ field, negated }) => field === 'metadata.name' && !negated)
  return {
    matches: (object) =>
      requirements.every(({ field, negated, value }) => (fieldOf(object, field) === value) !== negated),
    name: named?.value ?? null,
  }
}

function parseRequirement(text: string, resource: Resource): Requirement {
  const [, field = '', sign = '', value = ''] = /^([^=!]+)(==|=|!=)(.*)$/.exec(text) ?? []
  if (sign === '') throw badRequest(`invalid selector: '${text}'; can't understand '${text}'`)
  const known = ['metadata.name', ...(resource.namespaced ? ['metadata.namespace'] : []), ...resource.fields]
  if (!known.includes(field)) {
    const names = known.map((one) => `"${one}"`).join(', ')
    throw badRequest(`"${field}" is not a known field selector: only ${names}`)
  }
  return { field, negated: sign === '!=', value }
}

/** Returns a field as text. A missing field counts as empty, and a missing `spec.unschedulable` as `false`. */
function fieldOf(object: ApiObject, path: string): string {
  // Only events have this field.
  if (path === 'source') return fieldOf(object, 'source.component') || fieldOf(object, 'reportingComponent')
  let value: unknown = object
  for (const key of path.split('.')) value = isJsonObject(value) ? value[key] : undefined
  return String(value ?? (path === 'spec.unschedulable' ? false : ''))
}

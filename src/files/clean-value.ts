import { type Expected, formsOf, type JsonSchema, matching, withType } from './expected.ts'
import { mistakeAt } from './file-error.ts'
import { scalarAs } from './scalars.ts'
import type { Written, WrittenMap } from './written.ts'

/** Top-level fields for editors, and for anchors as in Docker Compose and GitLab CI. */
const IGNORED = /^(\$schema$|x-|\.)/

export interface CleanValue {
  readonly value: unknown
  /** The line of each field by its path, such as `pools.worker`. */
  readonly lines: ReadonlyMap<string, number>
}

/** Returns the value that a program would have written for this schema. Does not check the value. */
export function cleanValue(root: Written, schema: JsonSchema, file: string): CleanValue {
  const lines = new Map<string, number>()
  return { value: root.kind === 'empty' ? null : clean(root, formsOf(schema), ''), lines }

  function clean(written: Written, expected: Expected, path: string): unknown {
    lines.set(path, written.line)
    if (written.kind === 'empty') return emptyAs(expected)
    if (written.kind === 'list') return listOf(written.items, expected, path)
    const ownTypes = written.kind === 'map' ? ['object'] : ['string', 'number', 'integer', 'boolean']
    if (withType(expected, 'array').length > 0 && withType(expected, ...ownTypes).length === 0) {
      if (written.kind === 'map' || !/[,\n]|^-/.test(written.text)) return listOf([written], expected, path)
      throw mistakeAt(file, written.line, `${path} can be one value or several`, 'write a list, such as [a, b]')
    }
    return written.kind === 'map' ? objectOf(written, expected, path) : scalarAs(expected, written, path, file)
  }

  function listOf(items: readonly Written[], expected: Expected, path: string): unknown[] {
    const ofItems = expected.flatMap((form) => formsOf(form.items))
    return items.map((item, index) => (item.kind === 'empty' ? null : clean(item, ofItems, `${path}.${index}`)))
  }

  function objectOf(map: WrittenMap, expected: Expected, path: string): Record<string, unknown> {
    const forms = matching(expected, map)
    const ofEntries = forms.flatMap((form) => formsOf(form.additionalProperties))
    const object: Record<string, unknown> = {}
    for (const [name, written] of map.fields) {
      if (path === '' && IGNORED.test(name)) continue
      const ofField = forms.flatMap((form) => formsOf(form.properties?.[name]))
      if (written.kind === 'empty' && needsFields(ofField)) continue
      const isEntry = ofField.length === 0
      const value = clean(written, isEntry ? ofEntries : ofField, path === '' ? name : `${path}.${name}`)
      // As in Kubernetes, a label without a value has the empty text.
      object[name] = value === null && isEntry && withType(ofEntries, 'string').length > 0 ? '' : value
    }
    return object
  }
}

/** A missing scalar stays null and is refused: it often comes from an unset variable, so the default would be wrong. */
function emptyAs(expected: Expected): unknown {
  if (withType(expected, 'string', 'number', 'integer', 'boolean').length > 0) return null
  if (withType(expected, 'array').length > 0) return []
  return withType(expected, 'object').length > 0 ? {} : null
}

/** Such a section cannot be empty. If all its lines are comments, the author has turned it off. */
function needsFields(expected: Expected): boolean {
  return expected.length > 0 && expected.every(({ required = [] }) => required.length > 0)
}

import { type Alias, isAlias, isMap, isScalar, type ParsedNode, type Scalar, visit, type YAMLMap } from 'yaml'
import { MOST_BYTES } from '../spec/limits.ts'
import { mistakeAt } from './file-error.ts'
import { MOST_DEPTH, MOST_VALUES, type Syntax, tooDeep, tooLarge } from './syntax.ts'

export interface WrittenScalar {
  readonly kind: 'scalar'
  readonly line: number
  /** The characters without quotes, such as `1.30`. */
  readonly text: string
  /** The meaning in YAML, such as 1.3. */
  readonly value: unknown
}

export interface WrittenMap {
  readonly kind: 'map'
  readonly line: number
  readonly fields: ReadonlyMap<string, Written>
}

/** A value as its author wrote it. The line of a field is the line of its name. */
export type Written =
  | WrittenScalar
  | WrittenMap
  | { readonly kind: 'list'; readonly line: number; readonly items: readonly Written[] }
  | { readonly kind: 'empty'; readonly line: number }

/** Expands aliases and merge keys. Refuses repeated keys, and characters that the author cannot have meant. */
export function expand({ file, root, lineOf }: Syntax): Written {
  const targets = aliasTargets(root)
  let values = 0
  let characters = 0
  return writtenOf(root, 1, 0)

  function writtenOf(node: ParsedNode | null, line: number, depth: number): Written {
    if (node === null) return { kind: 'empty', line }
    if (depth > MOST_DEPTH) throw tooDeep(file, line)
    values += 1
    characters += isScalar(node) ? node.source.length : 0
    if (values > MOST_VALUES || characters > MOST_BYTES) throw tooLarge(file, line)
    if (isAlias(node)) {
      const target = targets.get(node)
      if (target !== undefined) return writtenOf(target, line, depth)
      throw mistakeAt(file, line, 'an alias has no anchor above it', 'add the anchor, or put quotes around the value')
    }
    if (isScalar(node)) return scalarOf(node, line, file)
    if (isMap(node)) return { kind: 'map', line, fields: fieldsOf(node, depth + 1) }
    return { kind: 'list', line, items: node.items.map((item) => writtenOf(item, lineOfItem(item, line), depth + 1)) }
  }

  /** The parser stores no position for a pair in a list, such as `[a: b]`. */
  function lineOfItem(item: ParsedNode, lineOfList: number): number {
    return item.range === undefined ? lineOfList : lineOf(item)
  }

  function fieldsOf({ items }: YAMLMap.Parsed, depth: number): Map<string, Written> {
    const fields = new Map<string, Written>()
    const ownLines = new Map<string, number>()
    for (const { key, value } of items) {
      const line = lineOf(key)
      if (isMap(key))
        throw mistakeAt(file, line, 'a value looks like a template', 'put quotes around a value that starts with {{')
      const name = nameOf(writtenOf(key, line, depth), file)
      // YAML reads `{pool=gpu}` and `{pool:gpu}` as a name without a value.
      if (value === null)
        throw mistakeAt(file, line, 'a field has no value', 'write a colon and a space after its name')
      const written = writtenOf(value, line, depth)
      if (name === '<<') {
        for (const [merged, one] of mergedFields(written, file)) if (!fields.has(merged)) fields.set(merged, one)
        continue
      }
      const first = ownLines.get(name)
      const fix = written.kind === 'map' || written.kind === 'list' ? 'merge the two into one' : 'remove one of them'
      if (first !== undefined) throw mistakeAt(file, line, `${name} is already set in line ${first}`, fix)
      ownLines.set(name, line)
      fields.set(name, written)
    }
    return fields
  }
}

function aliasTargets(root: ParsedNode | null): Map<Alias, ParsedNode | undefined> {
  const anchors = new Map<string, ParsedNode>()
  const targets = new Map<Alias, ParsedNode | undefined>()
  visit(root, {
    Node: (_, node) => {
      if (isAlias(node)) targets.set(node, anchors.get(node.source))
      else if (node.anchor !== undefined) anchors.set(node.anchor, node as ParsedNode)
    },
  })
  return targets
}

function scalarOf({ source: text, value, type }: Scalar.Parsed, line: number, file: string): Written {
  if (value === null) return { kind: 'empty', line }
  if (text.includes('\uFFFD')) throw mistakeAt(file, line, 'a character is not valid UTF-8', 'save the file as UTF-8')
  if (type === 'PLAIN' && /^[‘’“”„]/.test(text)) {
    throw mistakeAt(file, line, 'a text has typographic quotes', 'replace them with straight quotes')
  }
  if (type === 'PLAIN' && /^[\s\p{Cf}]|[\s\p{Cf}]$/u.test(text)) {
    throw mistakeAt(file, line, 'the line has a no-break space or an invisible character', 'type the line again')
  }
  return { kind: 'scalar', line, text, value }
}

function nameOf(key: Written, file: string): string {
  // zod would drop a field `__proto__` without an error.
  if (key.kind === 'scalar' && key.text !== '__proto__') return key.text
  throw mistakeAt(file, key.line, 'a field has no valid name', 'write another name before the colon')
}

function mergedFields(written: Written, file: string): [string, Written][] {
  return (written.kind === 'list' ? written.items : [written]).flatMap((source) => {
    if (source.kind === 'map') return [...source.fields]
    throw mistakeAt(file, written.line, '<< can merge only sections', 'write the alias of a section, such as *pool')
  })
}

import { closestMatch } from 'leven'
import { z } from 'zod'
import type { Problem } from '../core/model/problem.ts'

export type Parsed<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problems: readonly Problem[] }

const KINDS: Readonly<Record<string, string>> = {
  object: 'an object',
  record: 'an object',
  string: 'text',
  number: 'a number',
  int: 'an integer',
  boolean: 'true or false',
  array: 'a list',
}

/** Names that Kubernetes or a cloud uses for a field. */
const OTHER_NAMES: Readonly<Record<string, RegExp>> = {
  labels: /^matchLabels$/i,
  matchLabels: /^label(s|Selector)$/i,
  offering: /^((vm)?size|sku|(instance|machine)Type|serviceOffering)$/i,
  rootDiskGiB: /^(os|root)?disk(size)?(Gi?B)?$/i,
  select: /^(node)?selector$/i,
  expect: /^expr(ession)?$/i,
  resource: /^(kind|plural)$/i,
}

const PART_OF_A_SIZE = /^pools\.[^.]+\.((num_?|v)?cpus?|cores|(mem(ory)?|ram)_?([MG]i?B)?)$/i
const USE_OFFERING = "set CPUs and memory with offering, such as offering: 4cpu-8gib, or the name of your cloud's size"

const OR = new Intl.ListFormat('en-GB', { type: 'disjunction' })

/** Returns the suggested fix for a misspelt field name. */
export function didYouMean(field: string): string {
  return `did you mean ${field}?`
}

/** Checks a part of a spec and reports each mistake once. `at` is the path of that part in the spec. */
export function read<T>(schema: z.ZodType<T>, value: unknown, at: readonly string[] = []): Parsed<T> {
  /** The unknown fields. Each key is the path of a field, and `meant` is the known field with the most similar name. */
  const unknown = new Map<string, { readonly parent: string; readonly meant: string | null }>()
  /** The mistakes in each value that fits no kind of its union, by its path. */
  const ofUnions = new Map<string, readonly Problem[]>()
  const parsed = schema.safeParse(value, {
    // For each unknown field, find the valid field name that is most similar. Do this here, because zod passes the
    // schema only to this callback.
    error: (issue) => {
      if (issue.code === 'unrecognized_keys' && issue.inst instanceof z.ZodObject) {
        const given = Object(issue.input)
        const missing = Object.keys(issue.inst.shape).filter((name) => given[name] === undefined)
        for (const name of issue.keys) {
          const parent = pathOf([...(issue.path ?? [])])
          const meant = meantField(name, missing)
          unknown.set(pathOf([parent, name]), { parent, meant })
        }
      }
      if (issue.code === 'invalid_union' && issue.inst instanceof z.ZodUnion) {
        const path = pathOf([...(issue.path ?? [])])
        ofUnions.set(path, asClosestKind(issue.inst, issue.input, [...at, path]))
      }
      return issueWords(issue)
    },
  })
  if (parsed.success) return { ok: true, value: parsed.data }
  // Reading `issues` makes zod call the `error` callback above, which fills `unknown`. So read `issues` first.
  const { issues } = parsed.error
  const misspelt = [...unknown.values()].filter(({ meant }) => meant !== null)
  const problems = issues.flatMap((issue): Problem[] => {
    const path = pathOf(issue.path)
    const ofUnion = issue.code === 'invalid_union' ? ofUnions.get(path) : undefined
    if (ofUnion?.length) return [...ofUnion]
    if (issue.code === 'unrecognized_keys') {
      return issue.keys.map((key) => {
        const meant = unknown.get(pathOf([path, key]))?.meant ?? null
        const fix = meant === null ? 'remove this field, or correct its name' : didYouMean(meant)
        const where = pathOf([...at, path, key])
        return { where, what: 'is not a known field', fix: PART_OF_A_SIZE.test(where) ? USE_OFFERING : fix }
      })
    }
    // If a field name is misspelt, zod also reports the correct name as missing. Report only the misspelt name.
    const follows = misspelt.some(
      ({ parent, meant }) => path === pathOf([parent, meant ?? '']) || (issue.code === 'custom' && path === parent),
    )
    return follows ? [] : [{ where: pathOf([...at, path]) || 'spec', what: issue.message, fix: '' }]
  })
  return { ok: false, problems }
}

/** Returns the mistakes of a value as the kind of object that knows most of its fields. */
function asClosestKind({ options }: z.ZodUnion, value: unknown, at: readonly string[]): readonly Problem[] {
  const knownFields = (kind: z.core.$ZodType): number => {
    const object = kind instanceof z.ZodPipe ? kind.in : kind
    return object instanceof z.ZodObject ? Object.keys(Object(value)).filter((key) => key in object.shape).length : 0
  }
  const [closest] = options.toSorted((a, b) => knownFields(b) - knownFields(a))
  const parsed = closest instanceof z.ZodType ? read(closest, value, at) : null
  return parsed?.ok === false ? parsed.problems : []
}

function meantField(name: string, fields: readonly string[]): string | null {
  const same = fields.find((field) => field.toLowerCase() === name.toLowerCase() || OTHER_NAMES[field]?.test(name))
  return same ?? closestMatch(name, fields, { maxDistance: Math.ceil(name.length / 3) }) ?? null
}

/** Describes a wrong value in plain English. If it returns undefined, zod uses its own message. */
function issueWords(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type': {
      const wanted = KINDS[issue.expected] ?? issue.expected
      const received = z.core.util.parsedType(issue.input)
      return received === 'undefined'
        ? `is missing; it must be ${wanted}`
        : `must be ${wanted}, not ${KINDS[received] ?? received}`
    }
    case 'invalid_value':
      return `must be ${OR.format(issue.values.map(String))}`
    case 'too_small':
      return issue.origin !== 'number' && issue.minimum === 1
        ? 'must not be empty'
        : `must be at least ${issue.minimum}`
    case 'too_big':
      return `must be at most ${issue.maximum}`
    default:
      return undefined
  }
}

function pathOf(parts: readonly PropertyKey[]): string {
  return parts.filter((part) => part !== '').join('.')
}

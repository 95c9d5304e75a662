import type { LabelSelector } from './pods.ts'

type Requirement = LabelSelector['matchExpressions'][number]

const NAME = '[A-Za-z0-9](?:[-\\w.]{0,61}[A-Za-z0-9])?'
const KEY = `(?:[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?/)?${NAME}`
const VALUE = `(?:${NAME})?`
const PRESENCE = new RegExp(`^(!?)\\s*(${KEY})$`)
const COMPARISON = new RegExp(`^(${KEY})\\s*(==?|!=)\\s*(${VALUE})$`)
const SET = new RegExp(`^(${KEY})\\s+(in|notin)\\s*\\(([^()]*)\\)$`)
const OPPOSITES: Readonly<Record<string, string>> = {
  In: 'NotIn',
  NotIn: 'In',
  Exists: 'DoesNotExist',
  DoesNotExist: 'Exists',
}

/** Reads a selector as kubectl's option `-l` takes it. Returns null for any other text, also for an empty one. */
export function parseSelector(text: string): LabelSelector | null {
  const parts = text.split(/,(?![^(]*\))/).map((part) => requirementIn(part.trim()))
  const matchExpressions = parts.filter((one) => one !== null)
  return matchExpressions.length === parts.length ? { matchLabels: {}, matchExpressions } : null
}

function requirementIn(text: string): Requirement | null {
  const [, not, present] = PRESENCE.exec(text) ?? []
  if (present !== undefined) return { key: present, operator: not ? 'DoesNotExist' : 'Exists', values: [] }
  const [, key, sign = '', list = ''] = COMPARISON.exec(text) ?? SET.exec(text) ?? []
  const values = list.split(',').map((value) => value.trim())
  if (key === undefined || !values.every((value) => new RegExp(`^${VALUE}$`).test(value))) return null
  return { key, operator: ['!=', 'notin'].includes(sign) ? 'NotIn' : 'In', values }
}

/** Returns selectors of which at least one matches exactly the labels that the parsed selector does not match. */
export function oppositesOf({ matchExpressions }: LabelSelector): LabelSelector[] {
  return matchExpressions.map((one) => ({
    matchLabels: {},
    matchExpressions: [{ ...one, operator: OPPOSITES[one.operator] ?? one.operator }],
  }))
}

import { isIP } from 'node:net'
import { PortError } from '../../../ports/errors.ts'
import type { Values } from './groups.ts'
import { MIB, MOST } from './limits.ts'

export interface TemplateHost {
  readonly name: string
  readonly variables: Values
}

/** Returns the text to insert for a value. `before` is the part of the template before the variable. */
type Insert = (value: string, before: string) => string

/** `{{ .Name }}` belongs to a Go template, and `${#name}` to the shell. Neither is valid Jinja, so both stay. */
const JINJA =
  /\{%\s*raw\s*%\}(.*?)\{%\s*endraw\s*%\}\n?|\{\{\s*([\w-]+)\s*\}\}|\{\{(?!\s*\.).*?(?:\}\}|$)|\{%.*?%\}|(?<!\$)\{#.*?#\}/gs

/**
 * Replaces `{{ name }}` with the variables of the host, and refuses all other Jinja. `where` names the text in errors.
 * Errors contain no values, because values can be secrets.
 */
export function filledIn(text: string, host: TemplateHost, where: string, insert?: Insert): string {
  return fill(text, { host, where, through: [] }, insert)
}

interface Scope {
  readonly host: TemplateHost
  readonly where: string
  /** The variables whose values noderoll is filling in, from the outermost to the innermost. */
  readonly through: readonly string[]
  /** What the outermost variable has needed so far. */
  readonly used?: { variables: number; characters: number }
}

function fill(text: string, scope: Scope, insert: Insert = (value) => value): string {
  return text.replace(JINJA, (jinja: string, raw: string | undefined, name: string | undefined, at: number) => {
    if (raw !== undefined) return raw
    if (name !== undefined) return insert(variable(name, scope), text.slice(0, at))
    const place = scope.through.length > 0 ? 'its value' : `line ${text.slice(0, at).split('\n').length}`
    const fix =
      'noderoll fills in only {{ name }}. Write the final text, or keep the braces with {% raw %} and {% endraw %}'
    throw refusal(scope, `${place} contains ${constructOf(jinja)}; ${fix}`)
  })
}

function constructOf(jinja: string): string {
  if (jinja.startsWith('{%')) return 'a Jinja statement'
  if (jinja.startsWith('{#')) return 'a Jinja comment'
  if (/\b(?:lookup|query|q)\s*\(/.test(jinja)) return 'an Ansible lookup'
  return jinja.includes('|') ? 'a Jinja filter' : 'a Jinja expression'
}

function variable(name: string, outer: Scope): string {
  const { host, used = { variables: 0, characters: 0 } } = outer
  const scope = { ...outer, used, through: [...outer.through, name] }
  if (++used.variables > MOST.usesInValue) throw tooLarge(scope, `uses variables more than ${MOST.usesInValue} times`)
  if (outer.through.includes(name)) throw refusal(scope, 'this variable refers to itself; correct the inventory')
  if (name === 'inventory_hostname') return host.name
  if (name === 'inventory_hostname_short') return isIP(host.name) ? host.name : host.name.replace(/\..*/, '')
  if (!Object.hasOwn(host.variables, name)) throw refusal(scope, `the inventory has no value for host ${host.name}`)
  const value = resolved(host.variables[name], scope) ?? ''
  return typeof value === 'string' ? value : asJson(value)
}

function resolved(value: unknown, scope: Scope): unknown {
  if (scope.used && typeof value === 'string') {
    scope.used.characters += value.length
    if (scope.used.characters > MOST.valueMiB * MIB) throw tooLarge(scope, `has more than ${MOST.valueMiB} MiB`)
  }
  if (typeof value === 'string') return fill(value, scope)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((one) => resolved(one, scope))
  if ('__ansible_unsafe' in value) return value.__ansible_unsafe
  if ('__ansible_vault' in value)
    throw refusal(scope, 'its value is encrypted with Ansible Vault; put the finished file into the release')
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, resolved(one, scope)]))
}

/** Unlike `JSON.stringify`, keeps large integers and the fraction of 1.0. */
function asJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number') return Number.isInteger(value) ? value.toFixed(1) : String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(asJson)}]`
  return `{${Object.entries(value).map(([key, one]) => `${JSON.stringify(key)}:${asJson(one)}`)}}`
}

function tooLarge(scope: Scope, why: string): PortError {
  return refusal({ ...scope, through: scope.through.slice(0, 1) }, `its value ${why}; shorten it in the inventory`)
}

function refusal({ where, through }: Scope, why: string): PortError {
  const uses = through.map((name) => `uses {{ ${name} }}`).join(', which ')
  return new PortError('refused', uses === '' ? `${where}: ${why}` : `${where} ${uses}, but ${why}`)
}

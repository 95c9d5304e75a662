import type { ScalarTag } from 'yaml'
import { z } from 'zod'
import { parseYaml } from '../configuration.ts'
import type { Groups, Values } from './groups.ts'
import { parseJson } from './json.ts'
import { MIB, MOST } from './limits.ts'

function plain(type: string, test: RegExp, resolve: (text: string) => unknown): ScalarTag {
  return { tag: `tag:yaml.org,2002:${type}`, default: true, test, resolve }
}

function integerIn(text: string): bigint {
  const digits = text.replace(/[-+_]/g, '').replace(/^0(?=\d)/, '0o')
  return digits.split(':').reduce((sum, part) => sum * 60n + BigInt(part), 0n) * (text.startsWith('-') ? -1n : 1n)
}

const FLOAT = /^(?:[-+]?\d[\d_]*\.|\.\d)[\d_]*(?:[eE][-+]\d+)?$/

function numberInJson(text: string): unknown {
  if (/^-?\d+$/.test(text)) return BigInt(text)
  return FLOAT.test(text) ? Number(text) : text
}

/** The types of PyYAML. It differs from both YAML 1.1 and 1.2: `yes` is a boolean, but `y` and `1e3` are texts. */
const TAGS: ScalarTag[] = [
  plain('null', /^(?:~|null|Null|NULL|)$/, () => null),
  plain('bool', /^(?:[Yy]es|YES|[Tt]rue|TRUE|[Oo]n|ON)$/, () => true),
  plain('bool', /^(?:[Nn]o|NO|[Ff]alse|FALSE|[Oo]ff|OFF)$/, () => false),
  plain('int', /^[-+]?(?:0b[01_]+|0x[\da-fA-F_]+|0[0-7_]*|[1-9][\d_]*(?::[0-5]?\d)*)$/, integerIn),
  plain('float', FLOAT, (text) => Number(text.replaceAll('_', ''))),
  // `ansible-inventory --list` prints these two tags in the same way.
  { tag: '!vault', resolve: () => ({ __ansible_vault: '' }) },
  { tag: '!unsafe', resolve: (text) => ({ __ansible_unsafe: text }) },
]

const values = z.record(z.string(), z.unknown(), 'must contain lines such as NAME: VALUE')

/** Reads a mapping in YAML or JSON. */
export function valuesIn(text: string): Values {
  const json = parseJson(text, numberInJson)
  if (json !== null) return values.parse(json)
  if (text.length > MOST.yamlFileMiB * MIB)
    throw new Error(`it has more than ${MOST.yamlFileMiB} MiB, and is not valid JSON; split it, or save it as JSON`)
  const options = { schema: 'failsafe', customTags: TAGS, merge: true, uniqueKeys: false, maxAliasCount: 100_000 }
  return values.parse(parseYaml(text, options) ?? {})
}

const named = <T extends z.ZodType>(entry: T) =>
  z.preprocess(
    (given) => (typeof given === 'string' ? { [given]: null } : (given ?? {})),
    z.record(z.string(), entry.nullable(), 'must contain one line NAME: for each entry, not a list'),
  )

const yamlGroups = named(
  z.strictObject({ hosts: named(values).optional(), vars: values.nullish(), children: z.unknown().optional() }),
)

const names = z.array(z.string()).default([])
const listedGroups = z.record(z.string(), z.object({ hosts: names, children: names, vars: values.default({}) }))
/** A copy of the variables of each host would double the memory. */
const uncopiedValues = z.custom<Values>(
  (given) => typeof given === 'object' && given !== null && !Array.isArray(given),
  'must be an object with the variables of the host',
)
const listedHosts = z.object({ hostvars: z.record(z.string(), uncopiedValues).default({}) })

/** Reads an inventory like Ansible's plugin `yaml`, or the output of `ansible-inventory --list`. */
export function addYaml(groups: Groups, { _meta: meta, ...given }: Values): void {
  if (meta === undefined) {
    addGroups(groups, given)
    return
  }
  const { hostvars } = listedHosts.parse(meta)
  for (const [name, { hosts, children, vars }] of Object.entries(listedGroups.parse(given))) {
    groups.add(name, vars)
    for (const host of hosts) groups.addHosts(name, host, hostvars[host] ?? {})
    for (const child of children) groups.addChild(name, child)
  }
}

function addGroups(groups: Groups, given: unknown, parent?: string): void {
  for (const [name, group] of Object.entries(yamlGroups.parse(given))) {
    groups.add(name)
    if (parent !== undefined) groups.addChild(parent, name)
    if (group === null) continue
    // Keep the order of the file, because a later value of a host overrides an earlier one.
    for (const key of Object.keys(values.parse((given as Values)[name]))) {
      if (key === 'vars') groups.add(name, group.vars ?? {})
      else if (key === 'children') addGroups(groups, group.children, name)
      else for (const [pattern, own] of Object.entries(group.hosts ?? {})) groups.addHosts(name, pattern, own ?? {})
    }
  }
}

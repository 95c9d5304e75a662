import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { CONTROL_PLANES, MACHINES } from '../../../src/providers/table.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { read } from '../../../src/spec/read.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'
import { rolloutSchema } from '../../../src/spec/schema.ts'

const ROOT = new URL('../../../', import.meta.url)
const filesIn = (folder: string) =>
  readdirSync(new URL(folder, ROOT), { recursive: true, encoding: 'utf8' }).map((path) => `${folder}/${path}`)

/** Code blocks with YAML, and YAML files that a shell example writes. */
const BLOCKS = [/^ *```ya?ml\n(.*?)^ *```/gms, /\.ya?ml *<<-? *'?EOF'?\n(.*?)^ *EOF/gms]

function yamlIn(path: string): [where: string, text: string][] {
  const text = readFileSync(new URL(path, ROOT), 'utf8')
  if (!path.endsWith('.md')) return [[path, text]]
  const blocks = BLOCKS.flatMap((block) => [...text.matchAll(block)])
  return blocks.map((block) => [`${path}:${text.slice(0, block.index).split('\n').length}`, block[1] ?? ''])
}

/** Access files and releases for hosts also have a field `etcd`, but without a provider. Releases also have `nodes`. */
function isSpec(text: string): boolean {
  const fields = parseAllDocuments(text)[0]?.toJS() ?? {}
  const keys = Object.keys(fields).filter((key) => key !== 'nodes' || Array.isArray(fields.nodes))
  return keys.some((key) => (key === 'etcd' ? fields.etcd?.provider : key in rolloutSchema.shape))
}

const EXAMPLES = ['README.md', ...filesIn('docs'), ...filesIn('examples')]
  .filter((path) => /\.(md|ya?ml)$/.test(path))
  .flatMap(yamlIn)
  .filter(([, text]) => isSpec(text))

/** Adds the fields that an excerpt leaves out. An example with `machines` must have the section `etcd` that it needs. */
function completed(example: object): object {
  if ('cluster' in example) return example
  const target = { cluster: 'prod', kubernetes: { context: 'prod' }, rollout: true }
  if ('machines' in example) return { ...target, ...example }
  return { ...target, machines: { provider: 'cloudstack', cluster: 'prod' }, etcd: { provider: 'etcd' }, ...example }
}

it.each(EXAMPLES)('the example spec in %s is valid', (_, text) => {
  const parsed = parseRollout(completed(parse(text)))
  if (!parsed.ok) throw new Error(sayProblems(parsed.problems))

  const { machines, etcd } = parsed.value.target
  for (const [section, providers] of [
    [machines, MACHINES],
    [etcd, CONTROL_PLANES],
  ] as const) {
    if (section === null) continue
    const options = providers[section.provider]?.options
    expect(options && read(options, section.options, [])).toEqual({ ok: true, value: expect.anything() })
  }
})

it('finds an example for every real provider', () => {
  const shown = EXAMPLES.map(([, text]) => parse(text)).flatMap((one) => [one.machines?.provider, one.etcd?.provider])

  expect([...shown, 'simulated']).toEqual(expect.arrayContaining(Object.keys({ ...MACHINES, ...CONTROL_PLANES })))
})

import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { orderWarnings } from '../../../src/cli/input/spec-document.ts'
import { bytesOfFile, bytesOfStream } from '../../../src/files/bytes.ts'
import { request, specOf, wrongIn } from '../spec/requests.ts'
import { documentOf, refusalOf } from './specs.ts'

const HEAD =
  'cluster: c\nkubernetes: { context: c, inCluster: false }\nmachines: { provider: cloudstack, cluster: 007 }\nrollout: yes\n'
const CLEAN = {
  cluster: 'c',
  kubernetes: { context: 'c', inCluster: false },
  machines: { provider: 'cloudstack', cluster: '007' },
  rollout: true,
}
const pool = (fields: string): string => `pools: { worker: { ${fields} } }`
const worker = (fields: object): object => ({ pools: { worker: fields } })
const times = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n')

it.each<[string, object]>([
  ['---', {}],
  ['$schema: ./schema.json', {}],
  ['drain:\n  # timeout: 5m', { drain: {} }],
  ['etcd:\n  # provider: etcd', {}],
  ['pools:\n  worker:', worker({})],
  ['only: worker', { only: ['worker'] }],
  ['batchTimeout: "3600"', { batchTimeout: 3600 }],
  ['drain: { skip: { namespace: no } }', { drain: { skip: [{ namespace: 'no' }] } }],
  ['drain: { skip: [namespace: a] }', { drain: { skip: [{ namespace: 'a' }] } }],
  [pool('rootDiskGiB: 1.5Ti, maxUnavailable: 25 %'), worker({ rootDiskGiB: 1536, maxUnavailable: '25%' })],
  [pool('maxSurge: "2", maxUnavailable: 0%'), worker({ maxSurge: 2, maxUnavailable: '0%' })],
  [pool('imageVersion: 1.30'), worker({ imageVersion: '1.30' })],
  [
    pool('select: { labels: { a: true, 1.0: 1, c: } }'),
    worker({ select: { labels: { a: 'true', '1.0': '1', c: '' } } }),
  ],
  [
    `x-a: &a { offering: a, rootDiskGiB: 1 }\n.b: &b { offering: b, maxSurge: 2 }\n${pool('rootDiskGiB: 9, <<: [*a, *b]')}`,
    worker({ offering: 'a', rootDiskGiB: 9, maxSurge: 2 }),
  ],
])('reads %j like a clean spec', (text, fields) => {
  expect(documentOf(HEAD + text).value).toEqual({ ...CLEAN, ...fields })
  expect(refusalOf(HEAD + text)).toBeNull()
})

it('reads the options of a provider by the types of this provider', () => {
  expect(documentOf('machines: { provider: ssh, nodes: w-1, serial_nodes: [1, 20%] }').value).toEqual({
    machines: { provider: 'ssh', nodes: ['w-1'], serial_nodes: ['1', '20%'] },
  })
})

it.each([
  ['rollout: false', 'a.yaml:5: rollout is already set in line 4'],
  ['drain: { timeout: 5m }\ndrain: { startFirst: auto }', 'merge the two into one'],
  ['---\nonly: a', 'a.yaml:6: a second document'],
  ['only:\n  # - worker', 'only: must not be empty (a.yaml:5)'],
  ['only: a, b', 'a.yaml:5: only can be one value or several'],
  ['only: “worker”', 'a.yaml:5: a text has typographic quotes'],
  ['only: *pools', 'a.yaml:5: an alias has no anchor'],
  ['only: !env POOL', 'line 5: a value starts with an unknown tag'],
  ['only: {{ pool }}', 'put quotes around a value that starts with {{'],
  ['drain:\n\ttimeout: 5m', 'line 6: the line is indented with a tab'],
  ['drain:\n\u00A0 timeout: 5m', 'a.yaml:6: the line has a no-break space'],
  ['drain:\n  timeout: 5m\n   order: priority', 'line 6: the indentation is wrong'],
  ['only:\u00A0a\nzones: together', 'line 5: the line has a no-break space'],
  ['```', 'line 5: the line is a code fence'],
  [pool('select: { labels: { pool=gpu } }'), 'a.yaml:5: a field has no value'],
  ['drain: { <<: 1 }', '<< can merge only sections'],
  ['drain: &a { <<: *a }', 'more than 50 levels'],
  ['batchTimeout: 3.600', 'can mean 3.6 or 3600'],
  ['pools: { __proto__: {} }', 'a field has no valid name'],
  ['pools:\n  gpu:\n    offering: a', 'pools.gpu.type: is missing (a.yaml:6)'],
  ['etcd: { provider: etcd, cafile: a }', 'etcd.cafile: is not a known field (a.yaml:5); did you mean caFile?'],
  [pool('offering: '), 'pools.worker.offering: must be the name'],
  [pool('rootDiskGiB: 0100'), 'can mean 100 or, as an octal number, 64'],
  [pool('rootDiskGiB: 256GB'), 'must be a whole number of GiB (a.yaml:5)'],
  [pool('cpu: 4'), 'set CPUs and memory with offering, such as offering: 4cpu-8gib'],
  ['pools: { worker: { offering: a, memoryMiB: 8192 } }', 'set CPUs and memory with offering'],
  ['drain: { cpu: 4 }', 'remove this field'],
  [pool('vmSize: a'), 'did you mean offering?'],
  [pool('select: { matchLabels: { a: b } }'), 'did you mean labels?'],
])('refuses %j with its cause', (text, message) => {
  expect(refusalOf(HEAD + text)).toContain(message)
})

it.each([
  ['{\n"rollout": false,\n"rollout": true }', 'a.json:3: rollout is already set in line 2'],
  ['{\n// note\n"rollout": true }', 'a.json is not valid JSON: line 2: comments'],
])('refuses the JSON %j', (text, message) => {
  expect(refusalOf(text, 'a.json')).toContain(message)
})

it('accepts Windows-1252 in a comment, but not in a value', () => {
  expect(refusalOf(Buffer.from(`${HEAD}# größer`, 'latin1'))).toBeNull()
  expect(refusalOf(Buffer.from(`${HEAD}only: größer`, 'latin1'))).toContain('a.yaml:5: a character is not valid UTF-8')
})

it.each([
  ['nested lists', `only: ${'['.repeat(20_000)}`, 'more than 50 levels'],
  [
    'aliases that multiply',
    `a0: &a0 []\n${times(40, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`,
    '100,000 values',
  ],
  ['stray brackets', ']'.repeat(1_000_000), 'is not valid YAML or JSON: line 5'],
  ['commas', `only: [${','.repeat(1_000_000)}]`, '100,000 values'],
  ['copies of a long text', `a: &a ${'x'.repeat(400_000)}\nonly: [*a, *a]`, '1 MiB'],
  ['pools', `pools:\n${times(1001, (n) => `  p${n}:`)}`, 'has 1001 pools, but the limit is 1000'],
  ['mistakes', `pools:\n${times(1000, (n) => `  p${n}:`)}`, '950 more not shown'],
])('has a limit for %s', (_, text, message) => {
  expect(refusalOf(HEAD + text)).toContain(message)
})

it('has a size limit for endless input, and for a spec from a program', async () => {
  const endless: Readable = new Readable({ read: () => endless.push(Buffer.alloc(65_536)) })

  await expect(bytesOfStream(endless, 'stdin')).rejects.toThrow('stdin is larger than 1 MiB')
  expect(() => bytesOfFile('/dev/zero')).toThrow('is larger than 1 MiB')
  expect(wrongIn(request({ only: ['x'.repeat(2 ** 20)] }))).toEqual(['spec'])
})

it('CKS-08 warns only if the names of the pools change their order', () => {
  expect(orderWarnings(documentOf('pools: { 1: {}, 2: {}, canary: {} }'))).toEqual([])
  expect(orderWarnings(documentOf('pools: { canary: {}, "2": {}, "1": {} }'))).toEqual([
    expect.stringContaining('the order is pools.1, pools.2'),
  ])
})

it.each([
  ['20m', 1800],
  ['30m', 2700],
])('CKS-19 gives a drain of %s a batchTimeout of %s s by default', (timeout, seconds) => {
  expect(specOf(request({ drain: { timeout } })).limits.batchSeconds).toBe(seconds)
})

import { expect, it } from 'vitest'
import { testObjects } from '../../../src/providers/kubernetes/gates/test-objects.ts'
import { whyNotExpression } from '../../../src/spec/expression.ts'

const NOW = Date.parse('2027-03-01T12:00:00Z')
const READY = 'status.conditions.exists(c, c.type == "Ready" && c.status == "True")'
const condition = (type: string, observedGeneration?: number) => ({ type, status: 'True', observedGeneration })

function resultOf(expression: string, status: unknown): string {
  expect(whyNotExpression(expression)).toBeNull()
  const object = JSON.parse(JSON.stringify({ metadata: { generation: 2 }, spec: { instances: 3 }, status }))
  const [result] = testObjects(expression, [object], NOW)
  return result?.kind === 'unknown' ? result.why : `${result?.kind}`
}

it.each<[string, RegExp]>([
  ['status.health = "ok"', /not valid CEL at character 15/],
  ['status.health == ok', /Unknown variable: ok; the variables are object, status and now/],
  ['status.health.begins("ok")', /not valid CEL.*begins/],
  ['size(status.replicas)', /true or false.*int/],
  ['', /not valid CEL/],
  [`status.a == "${'a'.repeat(1_000)}"`, /at most 1000 characters/],
  [`${'('.repeat(400)}true${')'.repeat(400)}`, /maxDepth/],
  [`${'1+'.repeat(400)}1 > 0`, /maxAstNodes/],
  ['status.a.split("").join(status.a) == ""', /must not use join/],
  ['now - timestamp(status.at) < duration("1d")', /duration\("1d"\).*"24h"/],
  ['now > timestamp("tomorrow")', /timestamp\("tomorrow"\)/],
  ['status.size > int("1Gi")', /a whole number/],
  ['status.a.matches(status.b)', /pattern in quotes/],
  ['status.a.matches("(?=a)")', /not valid RE2/],
  [`status.a.matches("${'a{999}'.repeat(33)}")`, /too many counted repetitions/],
  ['status.a.matches(r"(?i)[a-\\x{1e900}]")', /only ASCII/],
  [`[1]${'.map(a,{a:a})'.repeat(25)} == []`, /not a constant/],
])('refuses the expression %#', (expression, why) => {
  expect(whyNotExpression(expression)).toMatch(why)
})

it.each<[string, string, unknown, RegExp]>([
  ['whole numbers', 'status.ready >= object.spec.instances - 1', { ready: 2 }, /^true/],
  ['a whole number and a fraction', 'status.used < 0.8 && status.free > 0', { used: 0, free: 0.5 }, /^true/],
  ['another value', 'status.health == "ok"', { health: 'bad' }, /^false/],
  ['a recent time', 'now - timestamp(status.at) < duration("3m")', { at: '2027-03-01T11:58:00Z' }, /^true/],
  ['an old time', 'now - timestamp(status.at) < duration("3m")', { at: '2027-03-01T12:56:00+01:00' }, /^false/],
  ['an optional field', 'status.?details.orValue({}).all(key, key == "a")', { constructor: 1 }, /^true/],
  ['a pattern', 'status.phase.matches("^(Ready|Idle)$")', { phase: 'Idle' }, /^true/],
  ['a flag of RE2', 'status.phase.matches("(?i)idle")', { phase: 'is Idle' }, /^true/],
  ['a pattern that would backtrack', 'status.a.matches("^(a+)+$")', { a: `${'a'.repeat(100)}!` }, /^false/],
  ['a pattern for a number', 'status.a.matches("1")', { a: 1 }, /does not fit/],
  ['a missing field', 'status.ceph.health != "bad"', { phase: 'new' }, /^has no field for status.ceph$/],
  ['no boolean', 'status.health', { health: 'true' }, /neither true nor false/],
  ['no status', 'true', undefined, /has no status/],
  ['an empty status', '!has(status.errors)', {}, /has no status/],
  ['a current status', 'status.ok', { ok: true, observedGeneration: 2 }, /^true/],
  ['a stale status', 'status.ok', { ok: true, observedGeneration: 1 }, /older than its spec/],
  ['a stale status with a text as its generation', 'status.ok', { ok: true, observedGeneration: '1' }, /older/],
  ['conditions without a generation', READY, { conditions: [condition('Ready')] }, /^true/],
  ['only stale conditions', 'status.ok', { ok: true, conditions: [condition('Ready', 1)] }, /older/],
  [
    'a stale condition in a current status',
    READY,
    { observedGeneration: 2, conditions: [condition('Ready', 1)] },
    /older/,
  ],
  [
    'a stale condition that it does not read',
    READY,
    { conditions: [condition('Born', 1), condition('Ready', 2)] },
    /^true/,
  ],
  [
    'a stale condition among all',
    'object.status.conditions.all(c, c.status == "True")',
    { conditions: [condition('Synced', 1), condition('Ready', 2)] },
    /older/,
  ],
])('an expression about %s', (_, expression, status, result) => {
  expect(resultOf(expression, status)).toMatch(result)
})

it.each([
  'status[status.word] == 1',
  'duration(status.word) > duration("1s")',
  'bool(status.word)',
  'now.getHours(status.word) > 1',
])('the error of %s does not show the value', (expression) => {
  const why = resultOf(expression, { word: 'swordfish' })

  expect(why).toMatch(/^has (no field|a value)/)
  expect(why).not.toContain('swordfish')
})

it.each([
  ['nested loops', `${'status.list.all(a, '.repeat(8)}true${')'.repeat(8)}`],
  ['a loop whose error is ignored', `${'status.list.all(a, '.repeat(8)}true${')'.repeat(8)} || true`],
  ['a text that doubles', `[status.text]${'.map(a,a+a)'.repeat(25)}[0].split("") == []`],
  ['a list that doubles', `[status.list]${'.map(a,a+a)'.repeat(25)} == []`],
  ['a list that contains itself twice', `[1]${'.map(a,[a,a])'.repeat(25)}.all(a, a == a)`],
  ['the same inside optional values', `[1]${'.map(a,optional.of([a,a]))'.repeat(20)} == []`],
  ['a search in a long text', `[status.text]${'.map(a,a+a)'.repeat(12)}.all(a, a.lastIndexOf(a) > 0)`],
])('stops %s, and evaluates the next expression', (_, expression) => {
  const status = { list: Array.from({ length: 100 }, (_, index) => index), text: `${'a'.repeat(100)}!` }

  expect(() => resultOf(expression, status)).toThrow(/needs more than/)
  expect(resultOf('status.list.all(a, status.list.exists(b, a == b))', status)).toBe('true')
})

it('stops an expression that is cheap enough for one object, but too slow for a page', () => {
  const objects = Array(500).fill({ status: { list: Array(100).fill(1) } })
  const expression = 'status.list.all(a, status.list.all(b, now.getHours("Europe/Berlin") > 0))'

  expect(() => testObjects(expression, objects, NOW)).toThrow(/500 ms/)
})

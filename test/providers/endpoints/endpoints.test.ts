import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Endpoint } from '../../../src/core/access/endpoints.ts'
import { httpEndpoints } from '../../../src/providers/endpoints/endpoints.ts'
import { read } from '../../../src/spec/read.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'
import { namedEndpoints } from '../../../src/worker/named-endpoints.ts'
import { deadline } from '../../support/deadline.ts'
import { type Receiver, startReceiver } from '../../support/endpoints/receiver.ts'

const MESSAGE = { id: 'call-1', type: 'node.beforeDrain', data: { node: 'wörker' } }

let receiver: Receiver
beforeEach(async () => {
  receiver = await startReceiver()
})
afterEach(() => receiver.close())

const post = (more = {}, env = {}) =>
  httpEndpoints({ cmdb: { ...receiver.webhook, ...more } }, env).post('cmdb', MESSAGE, deadline())

describe('a webhook', () => {
  it('receives a signed message with the configured headers', async () => {
    await post({ bearerToken: { env: 'TOKEN' }, headers: { 'X-Team': 'ops' } }, { TOKEN: 'abc\n' })

    const headers = { authorization: 'Bearer abc', 'x-team': 'ops' }
    const { id, ...body } = MESSAGE
    expect(receiver.calls).toMatchObject([{ id, isSigned: true, headers, body }])
  })

  it.each([
    [{ status: 200, body: 'ok' }, { kind: 'done' }],
    [{ status: 204 }, { kind: 'done' }],
    [{ status: 202 }, { kind: 'notYet', why: null, retryAfterSeconds: null }],
    [
      { status: 202, headers: { 'retry-after': '30' }, body: { reason: 'moving\nshards' } },
      { kind: 'notYet', why: 'moving shards', retryAfterSeconds: 30 },
    ],
  ])('can answer %j', async (answer, expected) => {
    receiver.answer = () => answer
    expect(await post()).toEqual(expected)
  })

  it.each([
    [307, 'refused'],
    [401, 'refused'],
    [410, 'refused'],
    [429, 'throttled'],
    [503, 'unreachable'],
  ])('with status %i counts as %s, and its response stays out of the error', async (status, kind) => {
    receiver.answer = () => ({ status, headers: { location: `${receiver.url}/private` }, body: 'private' })

    await expect(post()).rejects.toMatchObject({ kind, message: expect.not.stringMatching(/private|127\.0/) })
    expect(receiver.calls).toHaveLength(1)
  })

  it('that cannot be reached keeps its address out of the error', async () => {
    const message = expect.stringMatching(/^could not reach endpoint cmdb \([A-Z_\d]+\)$/)
    const url = receiver.url.replace('http', 'https')
    await expect(post({ url })).rejects.toMatchObject({ kind: 'unreachable', message })
  })

  it('cannot fill the memory of the worker', async () => {
    receiver.answer = () => ({ status: 200, body: 'x'.repeat(5 * 1024 * 1024) })
    await expect(post()).rejects.toThrow('more than 4 MiB')
  })
})

it('Slack receives foreign text as plain text within its limits', async () => {
  const message = {
    title: '<!channel>',
    lines: ['<https://example.com|click>', '&'.repeat(4_000), 'Next: retry'],
    link: 'https://ui/a',
  }
  await httpEndpoints({ team: receiver.slack }).postToSlack('team', message, deadline())

  const body = receiver.calls[0]?.body
  expect(JSON.stringify(body).match(/<.*?>/g)).toEqual(["<https://ui/a|Open in Temporal's Web UI>"])
  expect(body.blocks[2].text).toMatchObject({ type: 'plain_text', text: expect.stringMatching(/&amp;…$/) })
  expect(body.blocks[2].text.text.length).toBeLessThanOrEqual(3_000)
  expect(body.blocks[3].text.text).toBe('Next: retry')
})

it('a login page does not count as an empty result of Prometheus', async () => {
  receiver.answer = () => ({ status: 200, body: '<html>' })
  const main: Endpoint = { type: 'prometheus', url: `${receiver.url}/prometheus/` }

  await expect(httpEndpoints({ main }).query('main', 'a + b', deadline())).rejects.toThrow(
    'not respond like Prometheus',
  )
  expect(receiver.calls).toMatchObject([{ path: '/prometheus/api/v1/query', body: { query: 'a + b' } }])
})

it.each([
  ['cmbd', {}, 'has no webhook endpoint with the name cmbd; write cmdb, or add it to namedEndpoints'],
  ['constructor', {}, 'has no webhook endpoint'],
  ['team', {}, 'has no webhook endpoint'],
  ['cmdb', { secret: { env: 'MISSING' } }, 'the variable MISSING is not set'],
  ['cmdb', { secret: { file: '/no/such/file' } }, 'could not read /no/such/file (ENOENT)'],
  ['cmdb', { secret: { env: 'WRONG' } }, 'at least 24 bytes'],
  ['cmdb', { url: { env: 'WRONG' } }, 'https://'],
])('refuses the name %s with %j in a spec and in a call', async (name, more, why) => {
  const endpoints = httpEndpoints(
    { cmdb: { ...receiver.webhook, ...more }, team: receiver.slack },
    { WRONG: 'hunter2' },
  )
  const said = sayProblems(endpoints.check([{ where: 'hook', name, types: ['webhook'] }]))

  expect(said).toContain(why)
  expect(said).not.toContain('hunter2')
  await expect(endpoints.post(name, MESSAGE, deadline())).rejects.toMatchObject({ kind: 'refused', onlyHere: true })
  expect(receiver.calls).toEqual([])
})

it.each([
  [{ a: { type: 'teams' } }, 'must be webhook, slack or prometheus'],
  [{ a: { type: 'slack', url: 'https://example.com/hunter2' } }, 'because it is a secret'],
  [{ a: { type: 'webhook', url: 'https://example.com' } }, 'because it is a secret'],
  [{ a: { type: 'slack', url: { env: 'A', file: '/a' } } }, 'must be either'],
  [{ a: { type: 'slack', url: { env: '$A' } } }, 'without $'],
  [{ a: { type: 'prometheus', url: 'prometheus:9090' } }, 'must be an https:// or http:// address'],
  [{ a: { type: 'prometheus', url: 'https://me:hunter2@example.com' } }, 'without a user name'],
  [{ a: { type: 'prometheus', url: 'https://example.com', cafile: '/a' } }, 'did you mean caFile?'],
  [{ a: { type: 'prometheus', url: 'https://example.com', azureIdentity: true } }, 'no other server may receive'],
  [{ a: { type: 'prometheus', url: 'nonsense', azureIdentity: true } }, 'must be an https:// or http:// address'],
  [{ a: { type: 'prometheus', url: { env: 'A' }, azureIdentity: true, bearerToken: { env: 'B' } } }, 'remove one'],
  [{ 'a b': { type: 'prometheus', url: 'https://example.com' } }, 'is not a valid name'],
])('the access file refuses %j', (value, why) => {
  const parsed = read(namedEndpoints, value)
  const said = parsed.ok ? '' : sayProblems(parsed.problems)

  expect(said).toContain(why)
  expect(said).not.toContain('hunter2')
})

it('a Prometheus result with a warning is unknown, but one with a hint counts', async () => {
  const query = (warning: string) => {
    const data = { resultType: 'scalar', result: [1, '0'] }
    receiver.answer = () => ({ status: 200, body: { status: 'success', data, warnings: [warning] } })
    return httpEndpoints({ main: { type: 'prometheus', url: receiver.url } }).query('main', 'up', deadline())
  }

  await expect(query('remote_read: connection refused')).rejects.toMatchObject({ kind: 'unreachable' })
  expect(await query('PromQL info: metric might not be a counter')).toEqual([{ labels: {}, value: 0 }])
})

it('a result that VictoriaMetrics marks as partial is unknown, but its complete result counts', async () => {
  const query = (isPartial: boolean) => {
    const data = { resultType: 'vector', result: [{ metric: {}, value: [1, '0'] }] }
    receiver.answer = () => ({ status: 200, body: { status: 'success', isPartial, data } })
    return httpEndpoints({ main: receiver.prometheus }).query('main', 'count(ALERTS) or vector(0)', deadline())
  }

  await expect(query(true)).rejects.toMatchObject({ kind: 'unreachable', message: expect.stringMatching(/incomplete/) })
  expect(await query(false)).toEqual([{ labels: {}, value: 0 }])
})

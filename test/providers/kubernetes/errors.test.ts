import { describe, expect, it } from 'vitest'
import { type Answer, statusIn } from '../../../src/providers/kubernetes/client/call.ts'
import { answerError, failureOf, noAnswerError } from '../../../src/providers/kubernetes/client/errors.ts'
import { evictionAnswer } from '../../../src/providers/kubernetes/pods/eviction.ts'
import { aPod } from '../../support/builders.ts'
import { portError } from '../../support/kubernetes/bed.ts'

function answer(code: number, body: unknown, retryAfterSeconds: number | null = null): Answer {
  const text = typeof body === 'string' ? body : JSON.stringify(body)
  return { code, text, status: statusIn(text), server: 'https://a:6443', dateMs: null, retryAfterSeconds }
}

const status = (message: string, rest: object = {}) => ({ kind: 'Status', message, ...rest })

describe('an error response from the API server', () => {
  it.each([
    [401, status('Unauthorized'), 'refused', /^could not list: https:\/\/a:6443 does not accept .* \(401\)$/],
    [403, status('nodes is forbidden'), 'refused', /^could not list: nodes is forbidden \(403\)$/],
    [404, status('nodes "w" not found'), 'notFound', /nodes "w" not found \(404\)/],
    [404, 'default backend - 404', 'unreachable', /returned 404, but this response is not from an API server/],
    [404, { kind: 'Other' }, 'unreachable', /returned 404/],
    [429, 'Too many requests, please try again later.', 'throttled', /is busy \(429\)$/],
    [409, status('the object has been modified'), 'conflict', /modified \(409\)/],
    [410, status('too old resource version'), 'conflict', /too old/],
    [400, status('the body is not an object'), 'refused', /\(400\)/],
    [415, status('unsupported media type'), 'refused', /\(415\)/],
    [422, status('Invalid value'), 'refused', /\(422\)/],
    [302, '<html>please log in</html>', 'refused', /returned 302/],
    [408, '', 'unreachable', /408/],
    [500, status('etcdserver: request timed out'), 'unreachable', /etcdserver: request timed out \(500\)/],
    [503, 'no backend', 'unreachable', /returned 503/],
  ] as const)('is classified by its status and body: %i %o is %s', (code, body, kind, message) => {
    expect(answerError(answer(code, body), 'list')).toEqual(portError(kind, message))
  })

  it.each([
    ['the header Retry-After', answer(429, status('slow down'), 7)],
    ['the response body', answer(429, status('slow down', { details: { retryAfterSeconds: 7 } }))],
  ])('is reported with its retry time, which comes from %s', (_, given) => {
    expect(answerError(given, 'list')).toMatchObject({ kind: 'throttled', retryAfterSeconds: 7 })
  })

  it('is reported with a retry time of at most two minutes', () => {
    const slowDown = answer(429, status('slow down'), 1200)

    expect(answerError(slowDown, 'list')).toMatchObject({ kind: 'throttled', retryAfterSeconds: 120 })
    expect(evictionAnswer(slowDown, aPod())).toMatchObject({ kind: 'slowDown', afterSeconds: 120 })
  })

  it.each([
    ['needs 2 healthy pods and has 2', 'needs 2 healthy, has 2'],
    ['needs 10 healthy pods and has 9', 'needs 10 healthy, has 9'],
    ['needs 2 healthy pods and has 3', 'allows no eviction now'],
    ['does not allow evicting pods', 'allows no eviction now'],
  ])('is reported with the counts of a budget only if they explain it: %s', (said, why) => {
    const causes = [{ reason: 'DisruptionBudget', message: `The disruption budget web ${said} currently` }]
    const refusal = answer(429, status('Cannot evict pod', { details: { causes } }))

    expect(evictionAnswer(refusal, aPod({ namespace: 'shop' }))).toMatchObject({ why: `budget shop/web (${why})` })
  })

  it('is reported in one line, and shortened if it is long', () => {
    const { message } = answerError(answer(422, status(`a\nb ${'x'.repeat(5_000)}`)), 'write')

    expect(message).toMatch(/^could not write: a b x+… \(422\)$/)
    expect(message.length).toBeLessThan(400)
  })

  it('is reported without its body if a proxy wrote it', () => {
    const { message } = answerError(answer(502, '<html>token=secret</html>'), 'list')

    expect(message).toBe(
      'could not list: https://a:6443 returned 502, but this response is not from an API server; check the proxy or load balancer',
    )
  })
})

describe('a request without a response', () => {
  const connect = (code: string) => Object.assign(new Error(code), { code, syscall: 'connect' })
  const coded = (code: string) => Object.assign(new Error(code), { code })

  it.each([
    ['connection refused', connect('ECONNREFUSED'), 'connection refused', true],
    [
      'connection refused at every address of the host name',
      new AggregateError([connect('ECONNREFUSED')]),
      'connection refused',
      true,
    ],
    ['no route to the host', connect('EHOSTUNREACH'), 'no route to host', true],
    [
      'no connection before the time limit',
      coded('UND_ERR_CONNECT_TIMEOUT'),
      'no connection within the time limit',
      true,
    ],
    ['connection reset', coded('ECONNRESET'), 'connection reset', false],
    ['connection closed', coded('UND_ERR_SOCKET'), 'connection closed', false],
    ['an unknown error', new Error('odd\nthing'), 'odd thing', false],
    ['a failure without an error object', undefined, 'the connection failed', false],
  ])('is classified as certainly not sent or possibly sent: %s', (_, error, why, unsent) => {
    expect(failureOf(error)).toEqual({ why, unsent, lasting: false })
  })

  it('fails permanently if the certificate is not trusted, unless another server only refuses connections', () => {
    const untrusted = { ...failureOf(coded('ERR_TLS_CERT_ALTNAME_INVALID')), server: 'https://a' }
    const refused = { ...failureOf(connect('ECONNREFUSED')), server: 'https://b' }

    expect(noAnswerError([untrusted], 'list')).toEqual(portError('refused', /certificate is not trusted/))
    expect(noAnswerError([untrusted, refused], 'list')).toEqual(portError('unreachable', /https:\/\/b: conn/))
  })
})

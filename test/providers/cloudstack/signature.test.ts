import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { signatureProblem } from '../../../simulation/cloudstack/signature-check.ts'
import { signatureOf } from '../../../src/providers/cloudstack/client.ts'

interface Vector {
  readonly source: string
  readonly secret: string
  readonly params: Readonly<Record<string, string>>
  readonly signature: string
}

const VECTORS: readonly Vector[] = JSON.parse(
  readFileSync(new URL('../../fixtures/cloudstack/signature-vectors.json', import.meta.url), 'utf8'),
)

it.each(VECTORS)('signs a request like other clients of CloudStack: $source', ({ secret, params, signature }) => {
  expect(signatureOf(params, secret)).toBe(signature)
})

it('signs every character like a CloudStack server, which checks the signature with Java', () => {
  const characters = ` !"#$%&'()*+,-./:;<=>?@[]^_\`{|}~é`
  const parameters = { name: characters, apiKey: 'k', signatureversion: '3', expires: '2026-12-23T10:05:00+0000' }
  const signature = signatureOf(parameters, 's')
  const now = Date.parse('2026-12-23T10:00:00Z')
  const check = (changes: object, at = now) =>
    signatureProblem(new URLSearchParams({ ...parameters, signature, ...changes }), { apiKey: 'k', secretKey: 's' }, at)

  expect(check({})).toBeNull()
  expect(check({ name: 'other' })).toMatch(/request signature/)
  expect(check({}, now + 600_000)).toMatch(/expired/)
})

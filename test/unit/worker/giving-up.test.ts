import type { Worker } from '@temporalio/worker'
import { expect, it } from 'vitest'
import { certificateExpired, endsAfterFailure, givesUp } from '../../../src/worker/giving-up.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'

it.each([
  ['silent', 0, false, false, true],
  ['silent', 11, false, true, false],
  ['silent', 15, false, true, true],
  ['silent', 11, true, true, false],
  ['silent', 15, true, true, true],
  ['silent', 10_000, true, false, false],
  ['denied', 0, false, true, true],
  ['denied', 0.5, true, true, false],
  ['denied', 1, true, false, true],
] as const)(
  '%s for %d min, started: %s, supervised: %s; the worker exits: %s',
  (kind, minutes, hasStarted, isSupervised, exits) => {
    expect(givesUp({ kind, forMs: minutes * 60_000, hasStarted, isSupervised })).toBe(exits)
  },
)

it('tells an expired client certificate from an outage', async () => {
  const { cert, key } = await selfSigned('worker')
  const settings = { connectionOptions: { tls: { clientCertPair: { crt: Buffer.from(cert), key: Buffer.from(key) } } } }

  expect(certificateExpired(settings, Date.now())).toBeNull()
  expect(certificateExpired(settings, Date.now() + 8 * 86_400_000)).toMatchObject({
    kind: 'denied',
    message: expect.stringContaining('expired'),
  })
})

it('ends a failed worker whose shutdown hangs', async () => {
  const failed = { getState: () => 'FAILED' } as Worker

  await expect(endsAfterFailure.runWorker?.(failed, () => new Promise(() => undefined))).rejects.toThrow(
    'Worker failed',
  )
})

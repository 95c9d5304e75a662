import { rootCertificates } from 'node:tls'
import { expect, it } from 'vitest'
import { secureContextOf } from '../../../src/http/secure-context.ts'
import { AtOnce } from '../../../src/providers/azure/at-once.ts'

it('builds one TLS context for the same certificates, and a new one after they have changed', () => {
  const [first = '', second = ''] = rootCertificates

  expect(secureContextOf({ ca: first })).toBe(secureContextOf({ ca: Buffer.from(first) }))
  expect(secureContextOf({ ca: second })).not.toBe(secureContextOf({ ca: first }))
  expect(secureContextOf({})).not.toBe(secureContextOf({ ca: first }))
})

it('B26 sends only a few requests at once, and goes on after a request has failed', async () => {
  const limit = new AtOnce(3)
  let [running, most] = [0, 0]
  const send = async (at: number): Promise<number> => {
    most = Math.max(most, ++running)
    await new Promise(setImmediate)
    running--
    if (at < 5) throw new Error('no response')
    return at
  }

  const ends = await Promise.allSettled(Array.from({ length: 10 }, (_, at) => limit.run(() => send(at))))

  expect(ends.flatMap((end) => (end.status === 'fulfilled' ? [end.value] : []))).toEqual([5, 6, 7, 8, 9])
  expect(most).toBe(3)
})

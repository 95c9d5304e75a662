import { describe, expect, it } from 'vitest'
import { withOwnLimit } from '../../src/activities/machine/prepare-hosts.ts'
import type { Attempt } from '../../src/activities/run/attempt.ts'
import { PortError } from '../../src/ports/errors.ts'
import { deadline } from '../support/deadline.ts'

describe('the copy of a release to a host whose turn comes after an hour', () => {
  /** Each lost connection costs a minute, and the limit is ten minutes. */
  function copy(losses: number): Promise<void> {
    let minutes = 60
    const clock: Partial<Attempt> = {
      signal: deadline(),
      sinceScheduledMs: () => minutes * 60_000,
      waitsFor: async () => undefined,
    }
    return withOwnLimit(clock as Attempt, 600)('w-99', async () => {
      if (minutes++ < 60 + losses) throw new PortError('unreachable', 'the SSH connection was lost')
    })
  }

  it('KTRW-01 has the whole machineTimeout', async () => {
    await expect(copy(9)).resolves.toBeUndefined()
  })

  it('KTRW-10 then fails, and names the host', async () => {
    await expect(copy(11)).rejects.toThrow(
      'w-99 did not get its files within 600 s (machineTimeout): the SSH connection',
    )
  })
})

import { expect, it } from 'vitest'
import { startHetzner } from '../../support/hetzner/hetzner-platform.js'
import { rehearse } from '../../support/platforms/journeys.js'

it('passes the rehearsal, although the booting guest misses a shutdown', { timeout: 120_000 }, async () => {
  const platform = await startHetzner()
  platform.hetzner.project.delays.bootMs = 10_000

  expect(await rehearse(platform)).not.toContain(platform.secret)
})

import { expect, it } from 'vitest'
import { startHetzner } from '../../support/hetzner/hetzner-platform.js'
import { rehearse } from '../../support/platforms/journeys.js'

it('passes the rehearsal', { timeout: 120_000 }, async () => {
  const platform = await startHetzner()

  expect(await rehearse(platform)).not.toContain(platform.secret)
})

import { expect, it } from 'vitest'
import { Rehearsal } from '../../../src/local/rehearsal/rehearsal.ts'
import { Driver } from '../../../src/providers/program/driver.ts'
import { deadline } from '../../support/deadline.ts'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'
import { rehearse } from '../../support/platforms/journeys.ts'

it('passes the rehearsal, although the booting guest misses a shutdown', { timeout: 120_000 }, async () => {
  const platform = await startHetzner()
  platform.hetzner.project.delays.bootMs = 10_000

  const output = await rehearse(platform)

  expect(output).not.toContain(platform.secret)
  expect(output).toMatch(/warning: .*old price.*The rehearsal stops spare twice/s)
})

it.each([
  ['spare', 'spare is the name of a VM, not its id; use --id 4711'],
  ['99', 'the driver lists no VM with the id 99; correct --id. It lists 4711 (spare)'],
])('names the right id for --id %s', async (id, message) => {
  const { env, addVm } = await startHetzner()
  await addVm('spare')
  const rehearsal = new Rehearsal(new Driver({ program: 'hetzner' }, env), id, () => undefined)

  await expect(rehearsal.inspect({ offering: 'cx33' }, deadline())).rejects.toThrow(message)
})

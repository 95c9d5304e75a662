import { expect, it, vi } from 'vitest'
import { Refusal } from '../../../simulation/hetzner/errors.ts'
import type { ProgramChange } from '../../../src/ports/program.ts'
import { type OneServer, startOneServer } from '../../support/hetzner/one-server.ts'

type Arrange = (bed: OneServer) => unknown

const LARGE = { offering: 'cx33' }
const SOLD_OUT = { available: false }
const PRICE = expect.stringMatching(/old price.*does not restore/)
const retiredOn = (day: string) => ({
  deprecation: { announced: '2020-01-01T00:00:00Z', unavailable_after: `${day}T00:00:00Z` },
})

function setOffer(type: string, fields: object): Arrange {
  return ({ project }) => Object.assign(project.type(type).locations[0], fields)
}

function setServer(fields: object): Arrange {
  return ({ server }) => Object.assign(server, fields)
}

async function assess({ call }: OneServer, change: ProgramChange) {
  return (await call('describe', { change })).machines?.[0]
}

it.each<[string, Arrange]>([
  ['an available type', setOffer('cx33', {})],
  ['a type that retires later', setOffer('cx33', retiredOn('2999-01-01'))],
  ['a type whose availability is unknown', setOffer('cx33', { available: undefined })],
  ['a type with exactly the disk of the server', setServer({ primary_disk_size: 80 })],
  ['a stopped server', setServer({ status: 'off' })],
])('accepts %s, and changes nothing', async (_, arrange) => {
  const bed = await startOneServer()
  arrange(bed)

  expect(await assess(bed, LARGE)).toMatchObject({
    refusals: [],
    warnings: [PRICE],
    newSize: { cpu: 4, memoryMiB: 8192 },
  })
  expect(bed.project.actions).toEqual([])
})

it.each<[string, ProgramChange, Arrange?]>([
  ['Hetzner offers no server type CX33; choose one of cx33, cx43', { offering: 'CX33' }],
  ['cax21 has the architecture arm, but cx23 has x86', { offering: 'cax21' }],
  ['Hetzner does not offer cx33 in fsn1', LARGE, setOffer('cx33', { name: 'hel1' })],
  ['Hetzner has retired cx33 in fsn1', LARGE, setOffer('cx33', retiredOn('2021-01-01'))],
  [
    'cx33 has network storage',
    LARGE,
    ({ project }) => Object.assign(project.type('cx33'), { storage_type: 'network' }),
  ],
  ['disk of 320 GB cannot shrink; no other type fits', LARGE, setServer({ primary_disk_size: 320 })],
  ['run: hcloud server disable-rescue 4711', {}, setServer({ rescue_enabled: true })],
])('refuses: %s', async (why, change, arrange) => {
  const bed = await startOneServer()
  arrange?.(bed)

  expect(await assess(bed, change)).toMatchObject({ refusals: [expect.stringContaining(why)] })
})

it.each<[string, Arrange]>([
  ['cx33 seems to be sold out in fsn1', setOffer('cx33', SOLD_OUT)],
  [
    'the cluster autoscaler manages the servers with the label hcloud/node-group=batch',
    setServer({ labels: { 'hcloud/node-group': 'batch' } }),
  ],
  ['cx23 seems to be sold out in fsn1, so an undo can fail', setOffer('cx23', SOLD_OUT)],
  ['Hetzner has retired cx23 in fsn1, so noderoll cannot undo', setOffer('cx23', retiredOn('2021-01-01'))],
  ['Hetzner has retired cx23, so noderoll cannot undo', ({ project }) => project.types.shift()],
  ['Hetzner retires cx23 in fsn1 on 2999-01-01', setOffer('cx23', retiredOn('2999-01-01'))],
  ['run: hcloud server detach-iso 4711', setServer({ iso: { id: 1, name: 'installer' } })],
])('warns: %s', async (why, arrange) => {
  const bed = await startOneServer()
  arrange(bed)

  expect(await assess(bed, LARGE)).toMatchObject({ refusals: [], warnings: [expect.stringContaining(why), PRICE] })
})

it('accepts the reboot of a retired type', async () => {
  const bed = await startOneServer()
  bed.project.types.shift()

  expect(await assess(bed, {})).toMatchObject({ refusals: [], warnings: [] })
})

it('refuses a token that may only read', async () => {
  const bed = await startOneServer(({ readOnlyToken }) => ({ HCLOUD_TOKEN: readOnlyToken }))

  expect(await assess(bed, {})).toMatchObject({ refusals: [expect.stringContaining('the token may only read')] })
})

it('does not take an outage as the right to write, and recovers from it', async () => {
  const bed = await startOneServer()
  await bed.list()
  bed.hetzner.onRequest = vi.fn().mockImplementationOnce(() => {
    throw new Refusal('timeout', 'try again')
  })

  await expect(assess(bed, {})).rejects.toMatchObject({ kind: 'unreachable' })
  expect(await assess(bed, {})).toMatchObject({ refusals: [] })
})

it('sees a change of the server and of the offer in a later plan', async () => {
  const bed = await startOneServer()
  await assess(bed, LARGE)
  setOffer('cx33', retiredOn('2021-01-01'))(bed)
  bed.server.rescue_enabled = true
  vi.advanceTimersByTime(30_000)

  expect((await assess(bed, LARGE))?.refusals).toHaveLength(2)
})

it('lists and assesses 120 servers with five requests', async () => {
  const { project, hetzner, list, call } = await startOneServer()
  while (project.servers.length < 120) project.addServer(`other-${project.servers.length}`, 'cx23')

  const machines = (await list()).machines ?? []
  await Promise.all(machines.map(({ id }) => call('describe', { id, change: LARGE })))

  expect(machines.map(({ name }) => name)).toEqual(project.servers.map(({ name }) => name))
  expect(hetzner.requests).toHaveLength(5)
})

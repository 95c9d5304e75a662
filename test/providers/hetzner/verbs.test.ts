import { expect, it, vi } from 'vitest'
import type { ProgramAnswer } from '../../../src/ports/program.ts'
import { type OneServer, startOneServer } from '../../support/hetzner/one-server.ts'

const TO_LARGE = { change: { offering: 'cx33' } }

/** Asks each second, as noderoll does. Returns the seconds until the server is idle with this power. */
async function secondsUntil({ call }: OneServer, power: string, { operation }: ProgramAnswer): Promise<number> {
  for (let seconds = 0; seconds < 900; seconds++) {
    const machine = (await call('describe', { operation: operation ?? undefined })).machines?.[0]
    if (machine?.power === power && !machine.busy) return seconds
    vi.advanceTimersByTime(1_000)
  }
  throw new Error(`the server is not ${power}`)
}

it.each([
  [{}, { providerId: 'hcloud://4711', power: 'running', busy: null, offering: 'cx23', cpu: 2, memoryMiB: 4096 }],
  [{ status: 'off' }, { power: 'stopped', busy: null }],
  [{ locked: true }, { power: 'running', busy: 'an action that locks the server' }],
  [{ status: 'migrating' }, { power: 'starting', busy: 'migration' }],
  [{ status: 'rebuilding' }, { power: 'unknown', whyUnknown: 'Hetzner reports the status rebuilding' }],
])('describes a server with %j', async (fields, described) => {
  const { server, call } = await startOneServer()
  await call('describe')
  Object.assign(server, fields)

  expect(await call('describe')).toMatchObject({ machines: [described] })
})

it.each([
  ['with the id of the action', true],
  ['after a lost reply', false],
])('follows a change of 160 s with few requests, %s, and keeps the disk', async (_, knowsAction) => {
  const bed = await startOneServer()
  Object.assign(bed.project.delays, { shutdownMs: 15_000, changeMs: 160_000 })

  expect(await secondsUntil(bed, 'stopped', await bed.call('stop'))).toBeLessThan(25)
  const resize = await bed.call('resize', TO_LARGE)
  expect(await secondsUntil(bed, 'running', knowsAction ? resize : {})).toBeLessThanOrEqual(175)

  expect(bed.server).toMatchObject({ status: 'running', server_type: { name: 'cx33' }, primary_disk_size: 40 })
  expect(bed.hetzner.requests.length).toBeLessThan(35)
})

it('reports a running action that the server does not show, and then its failure', async () => {
  const { server, project, call } = await startOneServer()
  server.status = 'off'
  project.withoutCapacity.add('cx33')
  const operation = (await call('resize', TO_LARGE)).operation ?? ''
  Object.assign(server, { status: 'off', locked: false })

  expect(await call('describe', { operation })).toMatchObject({ machines: [{ busy: 'change_server_type' }] })
  vi.advanceTimersByTime(2_000)
  expect(await call('describe', { operation })).toMatchObject({
    machines: [{ power: 'stopped', offering: 'cx23', busy: null }],
    operationError: { kind: 'noCapacity', message: expect.stringContaining('error during placement') },
  })
})

it.each([
  ['stop', 'off'],
  ['resize', 'running'],
  ['start', 'running'],
] as const)('begins no action if %s has its result', async (verb, status) => {
  const { server, project, call } = await startOneServer()
  server.status = status

  await call(verb, { change: { offering: 'cx23' } })

  expect(project.actions).toEqual([])
})

it('does not stop a server that would boot the rescue system', async () => {
  const { server, project, call } = await startOneServer()
  server.rescue_enabled = true

  await expect(call('stop')).rejects.toThrow('would boot the rescue system')
  expect(project.actions).toEqual([])
})

it.each(['99', 'w-1', '4711?', '../servers/4711', ''])('finds no server with the id "%s"', async (id) => {
  const { project, call } = await startOneServer()

  expect(await call('describe', { id })).toMatchObject({ machines: [] })
  await expect(call('stop', { id })).rejects.toThrow('has no server with the id')
  expect(project.actions).toEqual([])
})

it.each(['99', '../4711'])('describes the server although the action %s is unknown', async (operation) => {
  const { call } = await startOneServer()

  expect(await call('describe', { operation })).toMatchObject({ machines: [{ power: 'running', busy: null }] })
})

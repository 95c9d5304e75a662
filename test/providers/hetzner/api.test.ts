import { expect, it, onTestFinished, vi } from 'vitest'
import { Refusal } from '../../../simulation/hetzner/errors.ts'
import { CertificateAuthority } from '../../../simulation/kubernetes/certificate.ts'
import { LocalServer, sendJson } from '../../../simulation/local-server.ts'
import { startOneServer } from '../../support/hetzner/one-server.ts'

const failure = (kind: string, text: string) => ({ kind, message: expect.stringContaining(text) })

async function listAt(server: LocalServer): Promise<unknown> {
  const url = await server.start()
  onTestFinished(() => server.close())
  return (await startOneServer(() => ({ HCLOUD_ENDPOINT: url }))).list()
}

it.each([
  [' ', 'the token is missing; set HCLOUD_TOKEN'],
  ['wrong-secret', 'unable to authenticate (unauthorized); set HCLOUD_TOKEN'],
  ['wrong-secret\nmore', 'such as a line break'],
])('explains the token %j without repeating it', async (token, why) => {
  const listing = (await startOneServer(() => ({ HCLOUD_TOKEN: token }))).list()

  await expect(listing).rejects.toMatchObject(failure('refused', why))
  await expect(listing).rejects.not.toThrow('wrong-secret')
})

it('accepts a token from a file that ends with a line break', async () => {
  const { list } = await startOneServer(({ token }) => ({ HCLOUD_TOKEN: `${token}\n` }))

  expect((await list()).machines).toHaveLength(1)
})

it('does not take a wrong path as an empty project', async () => {
  const { list } = await startOneServer(({ url }) => ({ HCLOUD_ENDPOINT: url.replace('/v1', '/v2') }))

  await expect(list()).rejects.toMatchObject(failure('refused', '/v2/servers'))
})

it.each([
  [200, '<html>', 'unreachable', 'returned no valid JSON object; check HCLOUD_ENDPOINT'],
  [200, { servers: [] }, 'unreachable', 'returned no valid meta'],
  [404, '<html>', 'refused', 'returned status 404; check HCLOUD_ENDPOINT'],
  [502, '<html>', 'unreachable', 'returned status 502'],
])('explains the reply %i %j', async (status, body, kind, why) => {
  const other = new LocalServer(async (_, response) => sendJson(response, status, body))

  await expect(listAt(other)).rejects.toMatchObject(failure(kind, why))
})

it('sends no token to a server with an unknown certificate', async () => {
  const answer = vi.fn()
  const other = new LocalServer(answer, new CertificateAuthority('unknown').issue('api', ['127.0.0.1']))

  await expect(listAt(other)).rejects.toMatchObject(failure('refused', 'NODE_EXTRA_CA_CERTS'))
  expect(answer).not.toHaveBeenCalled()
})

it.each([
  ['resource_unavailable', 'capacity'],
  ['resource_limit_exceeded', 'capacity'],
  ['locked', 'throttled'],
  ['conflict', 'throttled'],
  ['maintenance', 'throttled'],
  ['server_error', 'unreachable'],
  ['invalid_server_type', 'refused'],
  ['deprecated_api_endpoint', 'refused'],
] as const)('takes the error %s as %s, and hides the token in it', async (code, kind) => {
  const { hetzner, call } = await startOneServer()
  hetzner.onRequest = (request) => {
    if (request.startsWith('POST')) throw new Refusal(code, `not for ${hetzner.token}`)
  }

  await expect(call('resize', { change: { offering: 'cx33' } })).rejects.toMatchObject(
    failure(kind, `not for TOKEN (${code})`),
  )
})

it('returns no list that lacks a server because another was deleted between two pages', async () => {
  const { hetzner, project, list } = await startOneServer()
  while (project.servers.length < 52) project.addServer(`other-${project.servers.length}`, 'cx23')
  hetzner.onRequest = (request) => request.endsWith('page=2') && project.servers.shift()

  await expect(list()).rejects.toMatchObject(failure('throttled', 'changed between two pages'))
})

it('sends nothing for ten seconds after it has met the rate limit', async () => {
  const { hetzner, call } = await startOneServer()
  hetzner.rateLimit.left = 0

  for (let second = 0; second < 10; second++) {
    await expect(call('describe')).rejects.toMatchObject(failure('throttled', 'rate limit'))
    vi.advanceTimersByTime(1_000)
  }

  expect(hetzner.requests).toHaveLength(1)
  expect((await call('describe')).machines).toHaveLength(1)
})

it('uses the last requests of the project to start a server, but not to stop one', async () => {
  const { hetzner, project, server, call } = await startOneServer()
  hetzner.rateLimit.left = 50

  await expect(call('stop')).rejects.toMatchObject(failure('throttled', 'fewer than 100 requests'))
  server.status = 'off'
  vi.advanceTimersByTime(1_000)
  await call('start')

  expect(project.actions).toMatchObject([{ command: 'start_server' }])
})

it('lists more slowly if the project has few requests left', async () => {
  const { hetzner, list } = await startOneServer()
  hetzner.rateLimit.left = 900
  await list()
  const askedAt = Date.now()

  expect((await list()).machines).toHaveLength(1)

  expect(Date.now() - askedAt).toBeGreaterThan(2_900)
})

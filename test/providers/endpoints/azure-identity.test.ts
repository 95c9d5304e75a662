import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest'
import { run } from '../../../scripts/cache.mjs'
import { CertificateAuthority } from '../../../simulation/kubernetes/certificate.ts'
import { LocalServer, sendJson } from '../../../simulation/local-server.ts'
import type { Executions } from '../../../src/ports/executions.ts'
import { noProxyForSdk } from '../../../src/providers/azure/identity.ts'
import { createWorld } from '../../../src/worker/world.ts'
import { deadline } from '../../support/deadline.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { tunnelProxy } from '../../support/tunnel-proxy.ts'

const hostIn = (cloud: string): string => `test.region.prometheus.monitor.azure.${cloud}`
const authority = new CertificateAuthority('test')

let lifetimeSeconds: number | null
let issued: string[]
let received: (string | undefined)[]
let status: number
let folder: string
let port: string
let proxy: Awaited<ReturnType<typeof tunnelProxy>>

const tokenServer = new LocalServer(async ({ url = '' }, response) => {
  if (lifetimeSeconds === null) return sendJson(response, 400, { message: 'no identity' })
  const resource = new URL(url, 'http://identity').searchParams.get('resource')
  const token = `${issued.length + 1}-for-${resource}`
  issued.push(token)
  const expires = String(Math.floor(Date.now() / 1000) + lifetimeSeconds)
  sendJson(response, 200, { access_token: token, expires_on: expires, resource, token_type: 'Bearer' })
})
const workspace = new LocalServer(
  async ({ headers }, response) => {
    received.push(headers.authorization)
    sendJson(response, status, { status: 'success', data: { resultType: 'scalar', result: [1, '0'] } })
  },
  authority.issue('workspace', ['com', 'us', 'cn'].map(hostIn)),
)

beforeAll(async () => {
  // With these variables, the SDK asks only this server. It tries neither the metadata service nor another identity.
  vi.stubEnv('AZURE_TOKEN_CREDENTIALS', 'ManagedIdentityCredential')
  vi.stubEnv('IDENTITY_ENDPOINT', await tokenServer.start())
  vi.stubEnv('IDENTITY_HEADER', 'secret')
  vi.stubEnv('AZURE_FEDERATED_TOKEN_FILE', undefined)
  port = new URL(await workspace.start()).port
  folder = await mkdtemp(join(tmpdir(), 'noderoll-workspace-'))
  await writeFile(join(folder, 'ca.pem'), authority.cert)
})
beforeEach(async () => {
  lifetimeSeconds = 86_400
  issued = []
  received = []
  status = 200
  // The proxy connects each name to this computer, so no request leaves it.
  proxy = await tunnelProxy()
  vi.stubEnv('HTTPS_PROXY', `http://${proxy.host}`)
  vi.stubEnv('NO_PROXY', 'other.test')
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await Promise.all([tokenServer.close(), workspace.close(), rm(folder, { recursive: true })])
})

const workspaceIn = (cloud: string) =>
  ({
    type: 'prometheus',
    url: `https://${hostIn(cloud)}:${port}`,
    azureIdentity: true,
    caFile: join(folder, 'ca.pem'),
  }) as const

const TWO_QUERIES = `
  import { createWorld } from '${new URL('../../../src/worker/world.ts', import.meta.url)}'
  const { endpoints } = createWorld({}, { namedEndpoints: { azure: JSON.parse(process.argv[1]) } })
  const query = () =>
    endpoints.query('azure', 'up', new AbortController().signal).catch(({ kind, message }) => ({ kind, message }))
  console.log(JSON.stringify([await query(), await query()]))`

/** Uses a new process, because the Azure SDK keeps the first token endpoint and its tokens for all later tests. */
async function queryTwice(cloud: string): Promise<unknown[]> {
  const args = ['--input-type=module', '--eval', TWO_QUERIES, JSON.stringify(workspaceIn(cloud))]
  return JSON.parse(await run(process.execPath, args))
}

it("a gate queries Azure's Prometheus with one token, which it requests without the proxy", async () => {
  expect(await queryTwice('com')).toEqual(Array(2).fill([{ labels: {}, value: 0 }]))

  expect(received).toEqual(Array(2).fill('Bearer 1-for-https://prometheus.monitor.azure.com'))
  expect(proxy.requests).toEqual(Array(2).fill(expect.stringContaining(`CONNECT ${hostIn('com')}:`)))
})

it('a gate renews a token that expires soon, and names the role that the identity lacks', async () => {
  lifetimeSeconds = 60
  status = 403

  const [first] = await queryTwice('us')

  expect(first).toMatchObject({ message: expect.stringContaining('the role Monitoring Data Reader') })
  expect(received).toEqual([1, 2].map((count) => `Bearer ${count}-for-https://prometheus.monitor.azure.us`))
})

it('a gate is unknown without a token', async () => {
  lifetimeSeconds = null

  const [first] = await queryTwice('cn')

  const message = expect.stringContaining("could not get a token for the worker's Azure identity")
  expect([first, received]).toEqual([{ kind: 'unreachable', message }, []])
})

it('another endpoint receives no token', async () => {
  const receiver = await startReceiver()
  const namedEndpoints = { azure: workspaceIn('com'), own: receiver.prometheus }
  const { endpoints } = createWorld({} as Executions, { namedEndpoints })
  await endpoints.query('own', 'up', deadline()).catch(() => null)
  await receiver.close()

  expect(receiver.calls.map(({ headers }) => headers.authorization)).toEqual([undefined])
})

it.each([`http://${hostIn('com')}`, `https://${hostIn('com')}.other.example`, `https://x.example/.${hostIn('com')}`])(
  'refuses azureIdentity for the url %s from a variable',
  (url) => {
    vi.stubEnv('WORKSPACE', url)
    const azure = { type: 'prometheus', url: { env: 'WORKSPACE' }, azureIdentity: true } as const
    const { endpoints } = createWorld({} as Executions, { namedEndpoints: { azure } })

    expect(endpoints.check([{ where: 'gate', name: 'azure', types: ['prometheus'] }])).toMatchObject([
      { what: expect.stringContaining('cannot use azureIdentity') },
    ])
  },
)

it.each([
  [{}, []],
  [{ no_proxy: 'own.test' }, ['own.test']],
  [{ IDENTITY_ENDPOINT: 'http://identity.test:8081/msi/token' }, ['identity.test']],
  [{ NO_PROXY: 'azure.com' }, ['azure.com', 'management.azure.com']],
  [{ NO_PROXY: '*' }, ['*', 'management.azure.com', 'login.microsoftonline.com']],
])("with %j, Azure's SDK reaches this machine and %j without the proxy", (env, more) => {
  const hosts = noProxyForSdk('https://management.azure.com', env).split(',')

  expect(hosts.toSorted()).toEqual(['127.0.0.1', '169.254.169.254', 'localhost', ...more].toSorted())
})

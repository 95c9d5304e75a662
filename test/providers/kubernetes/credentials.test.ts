import { writeFileSync } from 'node:fs'
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer as createProxy } from 'node:http'
import { createServer } from 'node:https'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { isAlive } from '../../../src/local/processes.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { Credentials } from '../../../src/providers/kubernetes/kubeconfig/credentials.ts'
import { patient, portError } from '../../support/kubernetes/bed.ts'
import { type Certificate, selfSigned } from '../../support/kubernetes/certificates.ts'
import { json, type StandIn, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'

const VERSION = { doing: 'read the version', path: '/version' }

let folder: string
let closing: (() => unknown)[]

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-credentials-'))
  closing = [() => rm(folder, { recursive: true })]
})

afterEach(async () => {
  for (const close of closing.reverse()) await close()
})

function open(access: ConstructorParameters<typeof KubernetesApi>[0]): KubernetesApi {
  const api = new KubernetesApi(access)
  closing.push(() => api.close())
  return api
}

async function serve(...[answer]: Parameters<typeof standIn>): Promise<StandIn> {
  const server = await standIn(answer)
  closing.push(() => server.stop())
  return server
}

/** Starts an HTTPS server that returns the name in the client's certificate. */
async function secureServer(certificate: Certificate, clientCa = '') {
  const server = createServer(
    { ...certificate, ca: clientCa, requestCert: clientCa !== '', rejectUnauthorized: clientCa !== '' },
    (incoming, outgoing) => {
      json(outgoing, { subject: (incoming.socket as TLSSocket).getPeerCertificate().subject?.CN })
    },
  )
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  closing.push(() => {
    server.closeAllConnections()
    server.close()
  })
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const base64 = (text: string) => Buffer.from(text).toString('base64')

it('sends the token of the kubeconfig, and reuses its connections', async () => {
  const server = await serve((_, outgoing) => json(outgoing, {}))
  const api = open(await writeKubeconfig(folder, { server: server.url }))

  for (let n = 0; n < 20; n++) expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })

  expect(server.requests[0]?.headers).toMatchObject({
    authorization: 'Bearer secret-token',
    'user-agent': 'noderoll',
  })
  expect(await server.connections()).toBeLessThanOrEqual(2)
})

it('reads the kubeconfig again after the API server rejected its token', async () => {
  const server = await serve((_, outgoing, { headers }) =>
    json(outgoing, {}, headers.authorization === 'Bearer second' ? 200 : 401),
  )
  const access = await writeKubeconfig(folder, { server: server.url, user: { token: 'first' } })
  const api = open(access)
  expect(await api.call(VERSION, patient())).toMatchObject({ code: 401 })

  await writeKubeconfig(folder, { server: server.url, user: { token: 'second' } })

  expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })
})

it('K2 treats a 401 response as temporary if the same credentials worked before', async () => {
  let code = 200
  const server = await serve((_, outgoing) => json(outgoing, {}, code))
  const api = open(await writeKubeconfig(folder, { server: server.url }))
  await api.call(VERSION, patient())

  code = 401
  await expect(api.call(VERSION, patient())).rejects.toEqual(
    portError('unreachable', /^could not read the version: \S+ does not accept the credentials \(401\)$/),
  )
  code = 200

  expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })
})

/** Creates a credential plugin from a shell script. `runs` returns how often the plugin has run. */
async function plugin(script: string): Promise<{ user: object; runs: () => Promise<number> }> {
  const path = join(folder, 'plugin.sh')
  const log = join(folder, 'runs')
  await writeFile(log, '')
  await writeFile(path, `#!/bin/sh\necho run >> ${log}\n${script}\n`)
  await chmod(path, 0o755)
  return {
    user: { exec: { apiVersion: 'client.authentication.k8s.io/v1', command: path } },
    runs: async () => (await readFile(log, 'utf8')).split('\n').length - 1,
  }
}

it('runs the credential plugin once for many requests', async () => {
  const server = await serve((_, outgoing) => json(outgoing, {}))
  const credential = JSON.stringify({ status: { token: 'from-plugin' } })
  const { user, runs } = await plugin(`echo '${credential}'`)
  const api = open(await writeKubeconfig(folder, { server: server.url, user }))

  await Promise.all(Array.from({ length: 20 }, () => api.call(VERSION, patient())))

  expect(server.requests).toHaveLength(20)
  expect(server.requests[19]?.headers.authorization).toBe('Bearer from-plugin')
  expect(await runs()).toBe(1)
})

// A credential plugin can fail because its token service is briefly unavailable. If noderoll treated this as a
// permanent error, the rollout would end while a machine is off.
it('K2 names a failed credential plugin, hides its output, and runs it again for the next request', async () => {
  const server = await serve((_, outgoing) => json(outgoing, {}))
  const credential = JSON.stringify({ status: { token: 'from-plugin' } })
  const { user } = await plugin(`[ -e ${folder}/works ] || { echo secret-token >&2; exit 1; }\necho '${credential}'`)
  const api = open(await writeKubeconfig(folder, { server: server.url, user }))

  const called = api.call(VERSION, patient())

  await expect(called).rejects.toEqual(
    portError('unreachable', /^the plugin \S+plugin\.sh in the kubeconfig returned no credentials/),
  )
  await expect(called).rejects.not.toThrow('secret')
  await writeFile(join(folder, 'works'), '')
  expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })
})

it('K2 reads a missing token file again for the next request', async () => {
  const server = await serve((_, outgoing) => json(outgoing, {}))
  const tokenFile = join(folder, 'token')
  const user = { 'auth-provider': { name: 'tokenFile', config: { tokenFile } } }
  const api = open(await writeKubeconfig(folder, { server: server.url, user }))

  await expect(api.call(VERSION, patient())).rejects.toEqual(
    portError('unreachable', /^noderoll cannot read a credential file that the kubeconfig lists/),
  )
  await writeFile(tokenFile, 'from-file')

  expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })
  expect(server.requests[0]?.headers.authorization).toBe('Bearer from-file')
})

it('K2 treats a half-written kubeconfig as temporary after the API server rejected the token', async () => {
  const path = join(folder, 'kubeconfig')
  const server = await serve((_, outgoing) => {
    writeFileSync(path, 'clusters: [')
    json(outgoing, {}, 401)
  })
  const api = open(await writeKubeconfig(folder, { server: server.url }))

  await expect(api.call(VERSION, patient())).rejects.toEqual(
    portError('unreachable', /^the kubeconfig .* is not valid YAML/),
  )
})

it('B35 gives up on a credential plugin that hangs, and starts it again for a later request', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  closing.push(() => vi.useRealTimers())
  const credential = JSON.stringify({ status: { token: 'from-plugin' } })
  const { user, runs } = await plugin(`[ -e ${folder}/works ] || exec cat\necho '${credential}'`)
  const credentials = new Credentials(await writeKubeconfig(folder, { server: 'http://127.0.0.1:1', user }))
  closing.push(() => credentials.close())
  const asked = credentials.session()
  const alsoAsked = credentials.session()
  await waitUntil(async () => (await runs()) === 1, { for: 'the plugin to run' })

  vi.advanceTimersByTime(60_000)

  const hangs = portError('unreachable', /^the plugin \S+plugin\.sh in the kubeconfig did not end within 30 s/)
  await expect(asked).rejects.toEqual(hangs)
  await expect(alsoAsked).rejects.toEqual(hangs)
  await writeFile(join(folder, 'works'), '')
  vi.advanceTimersByTime(15_000)
  expect(await credentials.session()).toMatchObject({ headers: { Authorization: 'Bearer from-plugin' } })
  expect(await runs()).toBe(2)
})

/** Starts a plugin that prints a line, and returns a token as soon as the file `works` exists. Time stands still. */
async function waitingPlugin(line: string) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  closing.push(() => vi.useRealTimers())
  const { user, runs } = await plugin(`echo '${line}' >&2; echo $$ > ${folder}/pid
until [ -e ${folder}/works ]; do sleep 0.05; done; echo '{"status":{"token":"new"}}'`)
  const access = { ...(await writeKubeconfig(folder, { server: 'http://127.0.0.1:1', user })), context: 'test' }
  const ask = (): Promise<unknown> => {
    const credentials = new Credentials(access)
    closing.push(() => credentials.close())
    return credentials.session().catch((error: unknown) => error)
  }
  const asked = ask()
  const pid = (): Promise<number> => readFile(join(folder, 'pid'), 'utf8').then(Number, () => 0)
  await waitUntil(async () => (await pid()) > 0, { for: 'the line of the plugin' })
  for (let turn = 0; turn < 20; turn++) await nextTurn()
  return { asked, ask, runs, pid: await pid(), logIn: () => writeFile(join(folder, 'works'), '') }
}

const KUBELOGIN = 'Please visit the following URL in your browser: http://localhost:8000/secret'

it.each([
  ['kubelogin', KUBELOGIN],
  ['Azure', 'To sign in, use a web browser to open the page https://example.com and enter the code secret'],
  ['Pinniped', 'Log in by visiting this link: https://example.com/secret'],
])('K2 stops a plugin that waits for a login at %s, and starts it again only after a pause', async (_, prompt) => {
  const { asked, ask, runs, pid, logIn } = await waitingPlugin(prompt)
  const ofAnotherClient = ask()

  vi.advanceTimersByTime(5_000)

  const login = `kubectl get nodes --kubeconfig ${folder}/kubeconfig --context test`
  const message = `the plugin ${folder}/plugin.sh in the kubeconfig is waiting for a login in a browser. To log in, run: ${login}`
  const error = { kind: 'unreachable', needsLogin: true, isFinal: false, message }
  expect([await asked, await ofAnotherClient, await ask()]).toMatchObject([error, error, error])
  await waitUntil(() => !isAlive(pid), { for: 'the end of the plugin' })
  expect(await runs()).toBe(1)
  await logIn()
  vi.advanceTimersByTime(15_000)
  expect(await ask()).toMatchObject({ headers: { Authorization: 'Bearer new' } })
})

it.each([
  ['prints its URL, and has a browser that still has a session', KUBELOGIN, 4_000],
  ['is slow, and prints only a warning', 'This option is deprecated; visit https://example.com', 29_000],
])('waits for a plugin that %s', async (_, line, afterMs) => {
  const { asked, logIn } = await waitingPlugin(line)

  vi.advanceTimersByTime(afterMs)
  await logIn()

  expect(await asked).toMatchObject({ headers: { Authorization: 'Bearer new' } })
})

it('runs the credential plugin again only after its token has expired', async () => {
  const credential = (year: number): string =>
    JSON.stringify({ status: { token: `until-${year}`, expirationTimestamp: `${year}-01-01T00:00:00Z` } })
  const { user, runs } = await plugin(`cat ${folder}/credential`)
  const credentials = new Credentials(await writeKubeconfig(folder, { server: 'http://127.0.0.1:1', user }))
  closing.push(() => credentials.close())

  const sent: unknown[] = []
  for (const year of [2000, 2998, 2999]) {
    await writeFile(join(folder, 'credential'), credential(year))
    sent.push((await credentials.session()).headers.Authorization)
  }

  expect([sent, await runs()]).toEqual([['Bearer until-2000', 'Bearer until-2998', 'Bearer until-2998'], 2])
})

it('sends the client certificate of a credential plugin', async () => {
  const [ours, theirs] = await Promise.all([selfSigned('from-plugin'), selfSigned('api')])
  const server = await secureServer(theirs, ours.cert)
  const status = { clientCertificateData: ours.cert, clientKeyData: ours.key }
  await writeFile(join(folder, 'credential'), JSON.stringify({ status }))
  const { user } = await plugin(`cat ${folder}/credential`)
  const cluster = { 'certificate-authority-data': base64(theirs.cert) }
  const api = open(await writeKubeconfig(folder, { server, cluster, user }))

  expect(JSON.parse((await api.call(VERSION, patient())).text)).toEqual({ subject: 'from-plugin' })
})

it('ends a request when the caller aborts it, even if the credential plugin hangs', async () => {
  // `cat` waits for input that never comes, so the plugin hangs.
  const { user, runs } = await plugin('cat')
  const api = open(await writeKubeconfig(folder, { server: 'http://127.0.0.1:1', user }))
  const caller = new AbortController()
  const called = api.call(VERSION, caller.signal)
  await waitUntil(async () => (await runs()) === 1, { for: 'the plugin to run' })

  caller.abort(new Error('cancelled'))

  await expect(called).rejects.toThrow('cancelled')
})

it('sends the client certificate of the kubeconfig', async () => {
  const [ours, theirs] = await Promise.all([selfSigned('worker'), selfSigned('api')])
  const server = await secureServer(theirs, ours.cert)
  const user = { 'client-certificate-data': base64(ours.cert), 'client-key-data': base64(ours.key) }
  const cluster = { 'certificate-authority-data': base64(theirs.cert) }
  const api = open(await writeKubeconfig(folder, { server, cluster, user }))

  expect(JSON.parse((await api.call(VERSION, patient())).text)).toEqual({ subject: 'worker' })
})

it('refuses an untrusted server certificate even if NODE_TLS_REJECT_UNAUTHORIZED is 0', async () => {
  const [stranger, trusted] = await Promise.all([selfSigned('stranger'), selfSigned('trusted')])
  const server = await secureServer(stranger)
  const cluster = { 'certificate-authority-data': base64(trusted.cert) }
  const api = open(await writeKubeconfig(folder, { server, cluster }))
  process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'

  try {
    await expect(api.call(VERSION, patient())).rejects.toEqual(
      portError('refused', /its certificate is not trusted \(DEPTH_ZERO_SELF_SIGNED_CERT\)/),
    )
  } finally {
    delete process.env.NODE_TLS_REJECT_UNAUTHORIZED
  }
})

it('connects to the API server through the proxy that the kubeconfig names', async () => {
  const certificate = await selfSigned('api')
  const server = await secureServer(certificate)
  const tunnels: string[] = []
  const sockets: Socket[] = []
  const proxy = createProxy()
  proxy.on('connect', ({ url = '' }, client: Socket) => {
    tunnels.push(url)
    const upstream = connect(Number(url.split(':')[1]), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n')
      upstream.pipe(client).pipe(upstream)
    })
    sockets.push(client, upstream)
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  closing.push(() => {
    for (const socket of sockets) socket.destroy()
    proxy.close()
  })
  const cluster = {
    'certificate-authority-data': base64(certificate.cert),
    'proxy-url': `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
  }
  const api = open(await writeKubeconfig(folder, { server, cluster }))

  expect(await api.call(VERSION, patient())).toMatchObject({ code: 200 })
  expect(tunnels).toEqual([new URL(server).host])
})

it('closes the connection of an aborted request to the API server', async () => {
  let isOpen = false
  const server = await serve((_, outgoing) => {
    isOpen = true
    outgoing.once('close', () => {
      isOpen = false
    })
  })
  const api = open(await writeKubeconfig(folder, { server: server.url }))
  const caller = new AbortController()
  const called = api.call(VERSION, caller.signal)
  await waitUntil(() => isOpen, { for: 'the request' })

  caller.abort(new Error('cancelled'))

  await expect(called).rejects.toThrow('cancelled')
  await waitUntil(() => !isOpen, { for: 'the connection to end' })
})

it('reports the API server as unreachable if its response is incomplete', async () => {
  const server = await serve((_, outgoing) => {
    outgoing.writeHead(200, { 'content-length': 1_000 }).write('{"metadata":')
    outgoing.destroy()
  })
  const api = open(await writeKubeconfig(folder, { server: server.url }))

  await expect(api.call(VERSION, patient())).rejects.toEqual(portError('unreachable', /connection closed/))
})

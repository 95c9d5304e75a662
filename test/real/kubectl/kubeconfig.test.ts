import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import { promisify } from 'node:util'
import { afterAll, afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { stringify } from 'yaml'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { deadline } from '../../support/deadline.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { json } from '../../support/kubernetes/stand-in.ts'
import { tunnelProxy } from '../../support/tunnel-proxy.ts'

const kubectl = join((await ensureControlPlane()).dir, 'kubectl')
const folder = mkdtempSync(join(tmpdir(), 'noderoll-kubectl-'))
const certificate = await selfSigned('api')
const server = createServer({ ...certificate, requestCert: true, rejectUnauthorized: false }, (incoming, outgoing) => {
  const headers = Object.entries(incoming.headersDistinct).filter(([name]) =>
    /^(authorization|impersonate|host)/.test(name),
  )
  const subject = (incoming.socket as TLSSocket).getPeerCertificate().subject?.CN
  json(outgoing, { ...Object.fromEntries(headers), subject })
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const { port } = server.address() as AddressInfo

afterEach(() => vi.unstubAllEnvs())
afterAll(() => {
  server.close().closeAllConnections()
  rmSync(folder, { recursive: true })
})

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content, { mode: 0o700 })
  return join(folder, name)
}

const apiVersion = 'client.authentication.k8s.io/v1'
const credential = JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token: '%s' } })
// The plugin returns its whole input as the token.
file('plugin', `#!/bin/sh\nprintf '${credential}' "$(echo $1 $TEAM $KUBERNETES_EXEC_INFO | base64 | tr -d '\\n')"\n`)
file('ca', certificate.cert)
file('key', certificate.key)
file('token', 'from-file\n')
const exec = { apiVersion, command: './plugin', interactiveMode: 'Never', args: null, env: null }

function config(user: object = { token: 't' }, cluster: object = {}): string {
  return stringify({
    'current-context': 'prod',
    clusters: [
      { name: 'prod', cluster: { server: `https://127.0.0.1:${port}`, 'certificate-authority': 'ca', ...cluster } },
    ],
    users: [{ name: 'admin', user }],
    contexts: [{ name: 'prod', context: { cluster: 'prod', user: 'admin' } }],
  })
}

/** Null stands for a file that does not exist. */
async function expectSameRequest(...contents: (string | Buffer | null)[]): Promise<void> {
  const paths = contents.map((one, at) => (one === null ? join(folder, 'missing') : file(`config-${at}`, one)))
  vi.stubEnv('KUBECONFIG', paths.join(delimiter))
  const api = new KubernetesApi({ kind: 'kubeconfig', path: null, context: null, endpoints: [], namespace: 'default' })
  onTestFinished(() => api.close())

  const { stdout } = await promisify(execFile)(kubectl, ['get', '--raw', '/version'])
  const { text } = await api.call({ doing: 'read the version', path: '/version' }, deadline())

  expect(JSON.parse(text)).toEqual(JSON.parse(stdout))
}

// biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
it.each<[string, ...(string | Buffer | null)[]]>([
  ['two files with the same names', config({ token: 'first' }), config({ token: 'second', as: 'other' })],
  ['a missing and an empty file', null, '', config()],
  [
    'incomplete entries that are not used',
    'contexts: [{name: old, context: {cluster: ""}}]\nclusters: [{name: x}]\nusers: null',
    config(),
  ],
  ['a user in an earlier file', 'users: [{name: admin, user: {token: mine}}]\ncurrent-context: ""', config()],
  ['a byte order mark and CRLF', `\uFEFF${config().replaceAll('\n', '\r\n')}`],
  ['UTF-16', Buffer.from(`\uFEFF${config()}`, 'utf16le')],
  ['a second document', `---\n${config()}---\n`],
  ['a merge key', config().replace('token: t', '<<: {token: merged}')],
  ['a date as a name', config().replaceAll('prod', '2024-01-31')],
  ['a client certificate', config({ 'client-certificate': 'ca', 'client-key': './key' })],
  ['tokenFile', config({ tokenFile: 'token' })],
  ['token and tokenFile', config({ token: 't', tokenFile: 'token' })],
  ['a password', config({ username: 'me', password: 'sécret' })],
  [
    'impersonation',
    config({
      token: 't',
      as: 'me',
      'as-uid': '7',
      'as-groups': ['a', 'b'],
      'as-user-extra': { 'a.example/b': ['c', 'd'] },
    }),
  ],
  ['a plugin beside the file', config({ exec: { ...exec, args: ['get'], env: [{ name: 'TEAM', value: 'blue' }] } })],
  [
    'a plugin with provideClusterInfo',
    config(
      { exec: { ...exec, provideClusterInfo: true } },
      { extensions: [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'a' } }] },
    ),
  ],
  ['a token and a plugin', config({ token: 't', exec: { ...exec, command: './missing' } })],
])('sends the same request as kubectl for %s', (_, ...contents) => expectSameRequest(...contents))

// biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
it.each([
  ['HTTPS_PROXY', 'http://'],
  ['HTTPS_PROXY', ''],
  ['proxy-url', 'socks5://'],
])('sends the same request as kubectl through %s=%sHOST, with tls-server-name', async (setting, scheme) => {
  const proxy = scheme + (await tunnelProxy()).host
  const cluster = { server: `https://api.test:${port}`, 'tls-server-name': 'localhost' }
  if (setting === 'HTTPS_PROXY') vi.stubEnv(setting, proxy)

  await expectSameRequest(config(undefined, setting === 'proxy-url' ? { ...cluster, [setting]: proxy } : cluster))
})

import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { parse, stringify } from 'yaml'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { deadline } from '../../support/deadline.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { type KubeconfigParts, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'

const VERSION = { doing: 'read the version', path: '/version' }

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-trust-'))
})
afterEach(() => rm(folder, { recursive: true }))

/** Starts a server with its own CA. It returns its name and the credentials of the request. */
async function serve(name: string, given?: { cert: string; key: string }) {
  const certificate = given ?? (await selfSigned(name))
  const https = createServer(certificate, ({ headers }, outgoing) => outgoing.end(`${name} ${headers.authorization}`))
  await once(https.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => https.close().closeAllConnections())
  const server = `https://127.0.0.1:${(https.address() as AddressInfo).port}`
  return { server, cluster: { 'certificate-authority-data': btoa(certificate.cert) } }
}

async function open(parts: KubeconfigParts) {
  const access = await writeKubeconfig(folder, parts)
  const api = new KubernetesApi(access)
  onTestFinished(() => api.close())
  return { api, path: access.path, read: async () => (await api.call(VERSION, deadline())).text }
}

it('trusts an intermediate CA as kubectl does, but not its sibling', async () => {
  const text = (name: string) => readFile(join(folder, name), 'utf8')
  const issue = (name: string, ca?: string) => {
    const key = `-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout ${name}.key`
    const signer = ca === undefined ? '' : ` -CA ${ca}.crt -CAkey ${ca}.key`
    const args = `req -x509 ${key} -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1 -out ${name}.crt${signer}`
    return promisify(execFile)('openssl', args.split(' '), { cwd: folder })
  }
  await issue('root')
  await Promise.all([issue('ours', 'root'), issue('theirs', 'root')])
  await issue('eu', 'ours')
  const { server } = await serve('eu', {
    key: await text('eu.key'),
    cert: (await text('eu.crt')) + (await text('ours.crt')),
  })
  const readWith = async (ca: string) =>
    (await open({ server, cluster: { 'certificate-authority-data': btoa(await text(`${ca}.crt`)) } })).read()

  expect(await readWith('root')).toMatch(/^eu/)
  expect(await readWith('ours')).toMatch(/^eu/)
  await expect(readWith('theirs')).rejects.toThrow(/CERT|certificate/)
})

describe('a running worker', () => {
  it('uses a corrected CA and a new address', async () => {
    const [eu, us] = [await serve('eu'), await serve('us')]
    const { read } = await open({ ...eu, cluster: us.cluster })
    await expect(read()).rejects.toThrow(/check certificate-authority/)

    await writeKubeconfig(folder, eu)
    expect(await read()).toMatch(/^eu/)
    await writeKubeconfig(folder, { ...us, user: { token: 'new' } })
    expect(await read()).toBe('us Bearer new')
  })

  it('uses a renewed token file', async () => {
    const { read } = await open({ ...(await serve('eu')), user: { tokenFile: 'token' } })

    for (const token of ['first', 'second']) {
      await writeFile(join(folder, 'token'), token)
      expect(await read()).toBe(`eu Bearer ${token}`)
    }
  })

  it('stays with its cluster if the current context changes, or if the file is half written', async () => {
    const { read, path } = await open(await serve('eu'))
    await read()
    const { server, cluster } = await serve('us')
    const config = parse(await readFile(path, 'utf8'))
    config.clusters.push({ name: 'us', cluster: { server, ...cluster } })
    config.contexts.push({ name: 'us', context: { cluster: 'us', user: 'test' } })

    for (const content of [stringify({ ...config, 'current-context': 'us' }), 'clusters: [']) {
      await writeFile(path, content)
      expect(await read()).toMatch(/^eu/)
    }
  })
})

it('advises tls-server-name if the certificate lacks the name of the server', async () => {
  const { server, cluster } = await serve('eu')
  const { read } = await open({ server, cluster: { ...cluster, 'tls-server-name': 'other.test' } })

  await expect(read()).rejects.toThrow('set tls-server-name: kubernetes in the kubeconfig')
})

it('sends no credentials to a single API server that does not prove the CA of the cluster', async () => {
  const [eu, us, plain] = [await serve('eu'), await serve('us'), await standIn((_, outgoing) => outgoing.end())]
  onTestFinished(() => plain.stop())
  const { api } = await open(eu)

  await expect(api.callAt(us.server, VERSION, deadline())).rejects.toThrow('not trusted')
  await expect(api.callAt(plain.url, VERSION, deadline())).rejects.toThrow('may not belong to the cluster')
  await writeKubeconfig(folder, { server: eu.server })
  await expect(api.callAt(us.server, VERSION, deadline())).rejects.toThrow('may not belong to the cluster')
  expect(plain.requests).toEqual([])
})

import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { httpSender } from '../../../src/drivers/http.ts'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { type Certificate, selfSigned } from '../../support/kubernetes/certificates.ts'
import { freePort } from '../../support/run/ports.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { tunnelProxy } from '../../support/tunnel-proxy.ts'
import { signal } from '../machines-contract.ts'

let certificate: Certificate
beforeAll(async () => {
  certificate = await selfSigned('api')
})
afterEach(() => vi.unstubAllEnvs())

async function startApi(reply: RequestListener = (_, response) => void response.end()) {
  const paths: unknown[] = []
  const server = createServer(certificate, reply).on('request', ({ url }) => paths.push(url))
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const caFile = join(await folderWith({ ca: certificate.cert }), 'ca')
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, caFile, paths }
}

const get = (url: string, caFiles: string[], env = {}, headers = {}, within: AbortSignal = signal()) =>
  httpSender({ env, caFiles, howToTrust: 'set THE_CA' })({ method: 'GET', url, headers }, within)
const failure = (kind: string, text: RegExp): object => ({ kind, message: expect.stringMatching(text) })

it('sends nothing to a server that it cannot verify, even if Node.js is told to trust all', async () => {
  const { url, caFile, paths } = await startApi()
  const proxy = await tunnelProxy()
  const alias = url.replace('127.0.0.1', 'api.test')
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')

  await expect(get(url, [])).rejects.toMatchObject(failure('failed', /self-signed.*set THE_CA/))
  await expect(get(url, [`${caFile}.missing`])).rejects.toMatchObject(failure('failed', /ENOENT.*set THE_CA/))
  await expect(get(alias, [caFile], { HTTPS_PROXY: proxy.host })).rejects.toMatchObject(
    failure('failed', /use a name of the certificate/),
  )
  expect(paths).toEqual([])
  expect(await get(url, [caFile])).toMatchObject({ status: 200 })
})

it.each([
  ['DER', () => new X509Certificate(certificate.cert).raw],
  ['UTF-16', () => Buffer.from(certificate.cert, 'utf16le')],
])('says that a CA file in %s has no PEM certificate, unless another file has one', async (_, content) => {
  const { url, caFile } = await startApi()
  const wrong = `${caFile}.crt`
  await writeFile(wrong, content())

  await expect(get(url, [wrong])).rejects.toMatchObject(failure('failed', /no PEM certificate in .*ca\.crt/))
  expect(await get(url, [wrong, caFile])).toMatchObject({ status: 200 })
})

it.each<[string, RequestListener, object]>([
  [
    'a redirect',
    (_, response) => void response.writeHead(307, { location: '/other' }).end(),
    failure('failed', /redirect/),
  ],
  ['a huge reply', (_, response) => void response.end(Buffer.alloc(33 * 2 ** 20)), failure('unreachable', /32 MiB/)],
  ['a lost reply', ({ socket }) => void socket.destroy(), failure('unreachable', /could not reach https:/)],
])('sends no second request after %s', async (_, reply, error) => {
  const { url, caFile, paths } = await startApi(reply)

  await expect(get(url, [caFile])).rejects.toMatchObject(error)
  expect(paths).toEqual(['/'])
})

it('sends no request that was aborted while it connected, or whose login has a line break', async () => {
  const { url, caFile, paths } = await startApi()
  const call = new AbortController()

  const aborted = get(`${url}/stop`, [caFile], {}, {}, call.signal)
  call.abort(new Error('cancelled'))

  await expect(aborted).rejects.toThrow('cancelled')
  await expect(get(url, [caFile], {}, { authorization: 'a\nb' })).rejects.toThrow('line break')
  await get(`${url}/later`, [caFile])
  expect(paths).toEqual(['/later'])
})

it.each(['vsphere', 'hetzner'])("sends the login for %s to no target but the worker's own address", async (program) => {
  const { url, caFile, paths } = await startApi()
  const own = `https://127.0.0.1:${await freePort()}`
  const govc = { GOVC_URL: own, GOVC_USERNAME: 'ops', GOVC_PASSWORD: 'secret', GOVC_TLS_CA_CERTS: caFile }
  const machines = new ProgramMachines(
    { program, targets: [url] },
    { ...govc, HCLOUD_ENDPOINT: own, HCLOUD_TOKEN: 'secret' },
  )

  await expect(machines.list(signal())).rejects.toMatchObject(failure('refused', /does not send it to the target/))
  expect(paths).toEqual([])
})

it.each([
  ['that the driver cannot read', '42-secret', /could not read a reply to describe(?!.*42-secret)/],
  [
    'that gives an invalid answer',
    { cores: 0, smbios1: 'uuid=7b1c0f52-3a9e-4d61-8c27-5e0a4b9d1f36' },
    /machines.0.cpu/,
  ],
])('fails the first list after a reply %s', async (_, config, why) => {
  const replies = [[{ vmid: 101, node: 'pve1', type: 'qemu' }], [], { status: 'running' }, config]
  const { url, caFile } = await startApi((_, response) => void response.end(JSON.stringify({ data: replies.shift() })))
  const env = { NODEROLL_PROGRAM_PVE_TOKEN: 'ops@pve!roll=42-secret', NODEROLL_PROGRAM_PVE_CA: caFile }

  await expect(new ProgramMachines({ program: 'proxmox', targets: [url] }, env).list(signal())).rejects.toMatchObject(
    failure('refused', why),
  )
})

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import type { Deadline } from '../../../src/ports/deadline.ts'
import { download } from '../../../src/providers/ssh/download.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { tunnelProxy } from '../../support/tunnel-proxy.ts'

const CONTENT = 'a new program'
const SUM = createHash('sha256').update(CONTENT).digest('hex')
const signal = new AbortController().signal as Deadline

let servers: Server[]
let url: string
let tlsUrl: string
let certificate: string
let requests = 0

beforeAll(async () => {
  const { cert, key } = await selfSigned('downloads')
  certificate = cert
  const answer: RequestListener = (request, response) => {
    requests++
    if (request.url === '/moved') response.writeHead(302, { location: '/file' }).end()
    else if (request.url === '/file') response.end(CONTENT)
    else if (request.url === '/busy') response.writeHead(503).end()
    else response.writeHead(404).end()
  }
  servers = [createServer(answer), createTlsServer({ cert, key }, answer)]
  for (const server of servers) await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const [port, tlsPort] = servers.map((server) => (server.address() as AddressInfo).port)
  url = `http://127.0.0.1:${port}`
  tlsUrl = `https://127.0.0.1:${tlsPort}`
})
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections()
})

it('downloads a file once for all hosts, and follows a redirect', async () => {
  const contents = await Promise.all([1, 2, 3].map(async () => text(await download(`${url}/moved`, SUM, signal))))

  expect(contents).toEqual([CONTENT, CONTENT, CONTENT])
  expect(requests).toBe(2)
})

it('deletes the downloaded files when the worker exits', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-download-'))
  await writeFile(join(folder, 'ca.crt'), certificate)
  const module = new URL('../../../src/providers/ssh/download.ts', import.meta.url)
  const program = `
    const { download } = await import('${module}')
    for await (const part of await download('${tlsUrl}/file', '${SUM}', new AbortController().signal)) console.log(String(part))
    console.log(readdirSync('${folder}').filter((name) => name.startsWith('noderoll-file-')).length)`
  const args = ['--input-type=module', '-e', `import { readdirSync } from 'node:fs'; ${program}`]
  const env = { ...process.env, TMPDIR: folder, NODE_EXTRA_CA_CERTS: join(folder, 'ca.crt') }

  const { stdout } = await promisify(execFile)(process.execPath, args, { env })

  expect(stdout).toBe(`${CONTENT}\n1\n`)
  expect((await readdir(folder)).filter((name) => name.startsWith('noderoll-file-'))).toEqual([])
  await rm(folder, { recursive: true })
})

it.each([
  ['another checksum', '/file', /has the checksum .*, but services\.yaml expects 1111/],
  ['a missing file', '/absent', /returned 404 instead of 200/],
])('refuses %s', async (_, path, message) => {
  await expect(download(url + path, '1'.repeat(64), signal)).rejects.toThrow(message)
})

it('treats an overloaded server as a temporary fault', async () => {
  await expect(download(`${url}/busy`, '1'.repeat(64), signal)).rejects.toMatchObject({ kind: 'unreachable' })
})

it('uses the proxy of the variables, and names the cause of a failure', async () => {
  const proxy = await tunnelProxy()
  vi.stubEnv('HTTPS_PROXY', proxy.host)
  vi.stubEnv('NO_PROXY', 'other.test')
  onTestFinished(() => void vi.unstubAllEnvs())

  const downloading = download(`${tlsUrl.replace('127.0.0.1', 'files.test')}/file`, '2'.repeat(64), signal)

  await expect(downloading).rejects.toThrow(/could not download .*: self.signed certificate/)
  expect(proxy.requests).toEqual([expect.stringContaining('CONNECT files.test:')])
})

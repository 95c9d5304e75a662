import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from 'undici'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Deadline } from '../../../src/ports/deadline.js'
import { download } from '../../../src/providers/ssh/download.js'
import { selfSigned } from '../../support/kubernetes/certificates.js'

const CONTENT = 'a new program'
const SUM = createHash('sha256').update(CONTENT).digest('hex')
const signal = new AbortController().signal as Deadline
const before = getGlobalDispatcher()

let server: Server
let url: string
let certificate: string
let requests = 0

beforeAll(async () => {
  const { cert, key } = await selfSigned('downloads')
  certificate = cert
  server = createServer({ cert, key }, (request, response) => {
    requests++
    if (request.url === '/moved') response.writeHead(302, { location: '/file' }).end()
    else if (request.url === '/file') response.end(CONTENT)
    else if (request.url === '/busy') response.writeHead(503).end()
    else response.writeHead(404).end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  setGlobalDispatcher(new Agent({ connect: { ca: cert } }))
})
afterAll(() => {
  setGlobalDispatcher(before)
  server.close()
  server.closeAllConnections()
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
    for await (const part of await download('${url}/file', '${SUM}', new AbortController().signal)) console.log(String(part))
    console.log(readdirSync('${folder}').filter((name) => name.startsWith('noderoll-file-')).length)`
  const args = ['--import', 'tsx', '--input-type=module', '-e', `import { readdirSync } from 'node:fs'; ${program}`]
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

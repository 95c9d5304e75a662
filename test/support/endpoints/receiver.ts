import { createHmac, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Endpoint } from '../../../src/core/access/endpoints.ts'
import { bytesOf } from '../http-messages.ts'

export interface Call {
  readonly path: string
  readonly headers: IncomingHttpHeaders
  /** The header `webhook-id`. */
  readonly id: string
  /** The JSON, or the fields of a form. */
  readonly body: ReturnType<typeof JSON.parse>
  readonly isSigned: boolean
}

export interface Answer {
  readonly status: number
  readonly headers?: Record<string, string>
  /** The receiver sends a text as it is, and any other value as JSON. */
  readonly body?: unknown
}

/** An HTTP server on the loopback address, with an entry of `namedEndpoints` for each type. */
export interface Receiver extends Readonly<Record<Endpoint['type'], Endpoint>> {
  readonly url: string
  readonly secret: string
  readonly calls: Call[]
  answer: (call: Call) => Answer | Promise<Answer>
  close(): Promise<void>
}

export async function startReceiver(): Promise<Receiver> {
  const key = randomBytes(32)
  const server = createServer(async (request, response) => {
    const text = (await bytesOf(request).catch(() => null))?.toString()
    if (text === undefined) return
    const { headers, url: path = '' } = request
    const isJson = headers['content-type'] === 'application/json'
    const body = isJson ? JSON.parse(text) : Object.fromEntries(new URLSearchParams(text))
    const call = {
      path,
      headers,
      id: String(headers['webhook-id'] ?? ''),
      body,
      isSigned: isSigned(key, headers, text),
    }
    receiver.calls.push(call)
    const answer = await receiver.answer(call)
    response.writeHead(answer.status, answer.headers)
    response.end(typeof answer.body === 'string' ? answer.body : JSON.stringify(answer.body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-receiver-'))
  const inFile = async (name: string, text: string): Promise<{ file: string }> => {
    await writeFile(join(folder, name), `${text}\n`)
    return { file: join(folder, name) }
  }
  const secret = `whsec_${key.toString('base64')}`
  const receiver: Receiver = {
    url,
    secret,
    webhook: { type: 'webhook', url: `${url}/webhook`, secret: await inFile('secret', secret) },
    slack: { type: 'slack', url: await inFile('slack', `${url}/slack`) },
    prometheus: { type: 'prometheus', url },
    calls: [],
    answer: () => ({ status: 200 }),
    close: async () => {
      server.close()
      server.closeAllConnections()
      await rm(folder, { recursive: true, force: true })
    },
  }
  return receiver
}

/** Follows "Signature scheme" in the specification of Standard Webhooks, without the library that signs. */
function isSigned(key: Buffer, headers: IncomingHttpHeaders, body: string): boolean {
  const seconds = Number(headers['webhook-timestamp'])
  const signature = createHmac('sha256', key).update(`${headers['webhook-id']}.${seconds}.${body}`).digest('base64')
  return headers['webhook-signature'] === `v1,${signature}` && Math.abs(Date.now() / 1000 - seconds) < 300
}

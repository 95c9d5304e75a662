import { once } from 'node:events'
import { createServer } from 'node:https'
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net'
import { request } from 'undici'
import { expect, it, onTestFinished } from 'vitest'
import { agentFor } from '../../src/http/connector.ts'
import { selfSigned } from '../support/kubernetes/certificates.ts'

const HOUR_MS = 3_600_000

it('holds no request behind a first connection whose handshake hangs', async () => {
  const certificate = await selfSigned('server')
  const https = createServer(certificate, (_, outgoing) => outgoing.end())
  const sockets: Socket[] = []
  const balancer = createTcpServer((socket) => {
    if (sockets.push(socket) > 1) https.emit('connection', socket)
  })
  await once(balancer.listen(0, '127.0.0.1'), 'listening')
  const dispatcher = agentFor(() => ({ tls: { ca: certificate.cert }, proxy: null }), HOUR_MS)
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    balancer.close()
    return dispatcher.destroy()
  })
  const url = `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`

  const first = await Promise.any([request(url, { dispatcher }), request(url, { dispatcher })])

  expect([first.statusCode, sockets.length]).toEqual([200, 2])
})

import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

const SOCKS5 = 5

/**
 * Starts an HTTP and SOCKS5 proxy for one test. It connects every host name to 127.0.0.1, so only a client that uses
 * the proxy can reach a name such as `api.test`. `requests` contains the text of each request for a tunnel.
 */
export async function tunnelProxy(): Promise<{ host: string; requests: string[] }> {
  const requests: string[] = []
  const sockets: Socket[] = []
  const keep = (socket: Socket) => sockets.push(socket.on('error', () => socket.destroy()))
  const server = createServer((client) => {
    keep(client)
    const join = (request: Buffer, port: number, answer: string | Buffer) => {
      requests.push(request.toString())
      const upstream = connect(port, '127.0.0.1')
      keep(upstream)
      client.write(answer)
      upstream.pipe(client).pipe(upstream)
    }
    client.once('data', (first: Buffer) => {
      if (first[0] !== SOCKS5) return join(first, Number(/:(\d+) /.exec(String(first))?.[1]), 'HTTP/1.1 200 OK\r\n\r\n')
      client.write(Buffer.from([SOCKS5, 0]))
      const granted = Buffer.from([SOCKS5, 0, 0, 1, 0, 0, 0, 0, 0, 0])
      client.once('data', (request: Buffer) => join(request, request.readUInt16BE(request.length - 2), granted))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests }
}

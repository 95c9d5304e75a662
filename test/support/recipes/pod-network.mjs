// Runs a command beside small DNS servers and an API. Start it only in a network namespace of its own.
import { spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:net'

const [servers = '{}', command = '', ...args] = process.argv.slice(2)
/** @type {Record<string, number>} */
const CODES = { knows: 0, fails: 2, 'knows nothing': 3, refuses: 5 }
const PTR = 12
const METRICS = 'coredns_build_info 1\n'.repeat(500)

for (const [address, habit] of Object.entries(JSON.parse(servers))) {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4').bind(53, address)
  socket.on('message', (query, from) => {
    if (habit !== 'is silent') socket.send(replyTo(query, CODES[habit] ?? 0), from.port, from.address)
  })
  await once(socket.unref(), 'listening')
  if (habit === 'is silent' || habit === 'has no metrics') continue
  const metrics = createHttpServer(({ url }, response) => response.writeHead(url === '/metrics' ? 200 : 404).end(METRICS))
  await once(metrics.listen(9153, address).unref(), 'listening')
}
// Like an API server, it waits for the client's first word.
await once(createServer((client) => client.unref()).listen(443).unref(), 'listening')
process.exitCode = (await once(spawn(command, args, { stdio: 'inherit' }), 'exit'))[0]

/**
 * The format is from RFC 1035. The domain of this cluster is not cluster.local.
 * @param {Buffer} query
 * @param {number} code
 */
function replyTo(query, code) {
  const type = query.readUInt16BE(query.length - 4)
  const data = type === PTR ? Buffer.from('\x0akubernetes\x07default\x03svc\x04prod\0') : Buffer.from([192, 0, 2, 1])
  const record = code === 0 ? [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 30, 0, data.length, ...data] : []
  const reply = Buffer.from([...query, ...record])
  reply.writeUInt16BE(0x8180 + code, 2)
  reply.writeUInt16BE(code === 0 ? 1 : 0, 6)
  return reply
}

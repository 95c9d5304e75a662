import { createServer } from 'node:net'

/** The maximum number of test files that run in parallel. Each has its own control plane and Temporal namespace. */
export const SLOTS = 7

/** Each test process has its own ports, and so has the global setup. A server that is down thus keeps its port. */
const PORTS_PER_PROCESS = Math.floor(12_000 / (SLOTS + 1))
const FIRST_PORT = 20_000 + (Number(process.env.VITEST_POOL_ID ?? 0) % (SLOTS + 1)) * PORTS_PER_PROCESS

const handedOut = new Set<number>()

/**
 * Returns a free port of 127.0.0.1 that the kernel does not use for outgoing connections. An outgoing connection could
 * take any other port before the test starts its server.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = FIRST_PORT + Math.floor(Math.random() * PORTS_PER_PROCESS)
    if (handedOut.has(port) || !(await isFree(port))) continue
    handedOut.add(port)
    return port
  }
  throw new Error(`no free port between ${FIRST_PORT} and ${FIRST_PORT + PORTS_PER_PROCESS}`)
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)))
  })
}

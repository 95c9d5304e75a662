import { createServer, type ServerResponse } from 'node:http'
import { NoderollError } from '../client/noderoll-error.ts'

/** Serves `/healthz` (the process is alive) and `/readyz` (the worker polls its task queue). */
export async function startHealth(port: number, whyNotReady: () => Promise<string | null>) {
  const server = createServer((request, response) => {
    switch (request.url) {
      case '/healthz':
        return answer(response, 200, 'alive')
      case '/readyz':
        return void whyNotReady().then(
          (why) => answer(response, why === null ? 200 : 503, why ?? 'ready'),
          (error: unknown) => answer(response, 503, String(error)),
        )
      default:
        return answer(response, 404, 'not found; use /healthz or /readyz')
    }
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => {
      const message = `could not listen on NODEROLL_HEALTH_PORT ${port}: ${error.message}; choose another port`
      reject(new NoderollError('usage', message, { cause: error }))
    })
    server.listen(port, resolve)
  })
  return {
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve())
        server.closeAllConnections()
      }),
  }
}

function answer(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`)
}

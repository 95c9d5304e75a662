import type { ServerResponse } from 'node:http'

interface ContainerState {
  readonly terminated?: { readonly exitCode: number }
}

interface PodWithStatus {
  readonly containerStatuses?: readonly { name: string; state?: ContainerState; lastState?: ContainerState }[]
}

/** A simulated container writes one line if it fails, and nothing else. */
export function sendPodLog(response: ServerResponse, pod: { readonly status?: unknown }, query: URLSearchParams): void {
  const { containerStatuses = [] } = (pod.status ?? {}) as PodWithStatus
  const container = containerStatuses.find(({ name }) => name === (query.get('container') || name))
  const code = (container?.state?.terminated ?? container?.lastState?.terminated)?.exitCode
  response.writeHead(200, { 'content-type': 'text/plain' })
  response.end(code ? `simulated crash of ${container?.name}, with exit code ${code}\n` : '')
}

import type { KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'
import { type Cluster, PATIENTLY } from './cluster.ts'
import { BIN } from './host-setup.ts'
import { PORT, type Workload } from './workloads.ts'

const OUTPUT = '/tmp/requests.jsonl'

interface Request {
  readonly workload: string
  readonly sentAt: string
  readonly error?: string
}

/** The requests that the client has sent to the Services. */
export class Traffic {
  readonly #requests: readonly Request[]

  constructor(requests: readonly Request[]) {
    this.#requests = requests
  }

  sentTo({ name }: Workload): Request[] {
    const sent = this.#requests.filter(({ workload }) => workload === name)
    if (sent.length === 0) throw new Error(`the client sent no request to ${name}`)
    return sent
  }

  failuresOf(workload: Workload): string[] {
    return this.sentTo(workload).flatMap(({ sentAt, error }) => (error === undefined ? [] : [`${sentAt} ${error}`]))
  }
}

/** Sends five requests a second to each Service while `action` runs. */
export async function underTraffic<T>(cluster: Cluster, action: () => Promise<T>): Promise<[T, Traffic]> {
  const services = await cluster.api.list('/api/v1/namespaces/default/services?labelSelector=app')
  for (const service of services) await untilServiceAnswers(cluster, service)
  return underTrafficTo(cluster, services, action)
}

const urlOf = (cluster: Cluster, service: KubeObject): string => `http://${cluster.addressOf(service)}:${PORT}`

export async function untilServiceAnswers(cluster: Cluster, service: KubeObject): Promise<void> {
  const url = urlOf(cluster, service)
  const request = () => cluster.client.run(`curl --fail --noproxy '*' --max-time 1 ${url}`)
  await waitUntil(request, { for: url, ...PATIENTLY })
}

/** Like `underTraffic`, but begins even if these Services are down. */
export async function underTrafficTo<T>(
  cluster: Cluster,
  services: readonly KubeObject[],
  action: () => Promise<T>,
): Promise<[T, Traffic]> {
  const { client } = cluster
  const targets = services.map((service) => `${service.metadata.name}=${urlOf(cluster, service)}`)
  await client.run(
    `systemd-run --unit=traffic -p StandardOutput=truncate:${OUTPUT} ${BIN}/app request ${targets.join(' ')}`,
  )
  // This command fails if the client has ended early, because its count would be incomplete.
  const result = await action().finally(() => client.run('systemctl is-active traffic && systemctl stop traffic'))
  const lines = (await client.run(`cat ${OUTPUT}`)).split('\n')
  return [result, new Traffic(lines.map((line) => JSON.parse(line)))]
}

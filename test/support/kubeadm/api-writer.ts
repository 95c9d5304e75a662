import { setTimeout as sleep } from 'node:timers/promises'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { Write } from '../cluster/writes.ts'

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps'
const PAUSE_MS = 200
const LIMIT_MS = 5_000

/** Creates one ConfigMap after the other, and repeats none. */
export class ApiWriter {
  readonly writes: Write[] = []
  readonly #running: Promise<void>
  #isStopped = false

  constructor(api: KubeApi) {
    this.#running = this.#write(api)
  }

  get acknowledged(): number {
    return this.writes.filter(({ isAcknowledged }) => isAcknowledged).length
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#running
  }

  async #write(api: KubeApi): Promise<void> {
    for (let number = 0; !this.#isStopped; number++) {
      const object = { metadata: { name: `write-${number}`, labels: { write: '' } }, data: { number: `${number}` } }
      const signal = AbortSignal.timeout(LIMIT_MS)
      const answer = await api.call('POST', CONFIG_MAPS, object, { signal }).catch(() => null)
      this.writes.push({ number, endedAtSeconds: performance.now() / 1000, isAcknowledged: answer?.status === 201 })
      await sleep(PAUSE_MS)
    }
  }
}

/** Reads the numbers back from one API server. With kubeadm, it uses only the etcd member on its own node. */
export async function numbersStoredAt(server: string, cluster: Cluster): Promise<number[]> {
  const output = '--output=jsonpath={.items[*].data.number}'
  const numbers = await cluster.kubectl('get', 'configmaps', '--selector=write', `--server=${server}`, output)
  return numbers.match(/\d+/g)?.map(Number) ?? []
}

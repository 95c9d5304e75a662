import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { KubeadmCluster } from './kubeadm-cluster.ts'

const PKI = '/etc/kubernetes/pki/etcd'
const EVERY_MS = 500
/** Long enough for an election on a busy machine. A member that has stopped refuses the connection at once. */
const LIMIT_MS = 10_000

export interface Sample {
  readonly at: string
  /** The members that answered a linearizable read. Such a read needs the quorum. */
  readonly members: readonly string[]
}

/** Reads from each etcd member twice a second while `action` runs. */
export async function watchingEtcd<T>(cluster: KubeadmCluster, action: () => Promise<T>): Promise<[T, Sample[]]> {
  const read = (name: string) => cluster.readFromControlNode(`${PKI}/${name}`)
  const [ca, cert, key] = await Promise.all(['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map(read))
  const agent = new Agent({ ca, cert, key, keepAlive: true })
  const sample = async (): Promise<Sample> => {
    const at = new Date().toISOString()
    const answers = await Promise.all(cluster.controlNodes.map(({ address }) => answersRead(address, agent)))
    return { at, members: cluster.controlNodes.filter((_, index) => answers[index]).map(({ name }) => name) }
  }
  const samples: Promise<Sample>[] = []
  let hasEnded = false
  const running = action().finally(() => (hasEnded = true))
  // A slow answer does not delay the next sample. Otherwise, an outage would hide most of its samples.
  while (!hasEnded) {
    samples.push(sample())
    await Promise.race([running.catch(() => undefined), sleep(EVERY_MS)])
  }
  const taken = await Promise.all(samples)
  agent.destroy()
  return [await running, taken]
}

/** A hand-over of the leadership fails the reads in flight, although the quorum stays. etcd's clients repeat them. */
async function answersRead(address: string, agent: Agent, signal = AbortSignal.timeout(LIMIT_MS)): Promise<boolean> {
  const response = await new Promise<IncomingMessage | null>((resolve) => {
    request(`https://${address}:2379/v3/kv/range`, { agent, method: 'POST', signal }, resolve)
      .on('error', () => resolve(null))
      .end(JSON.stringify({ key: btoa('quorum') }))
  })
  if (response === null) return false
  const body = await text(response).catch(() => '')
  return body.includes('etcdserver: leader changed') ? answersRead(address, agent, signal) : response.statusCode === 200
}

import { setTimeout as sleep } from 'node:timers/promises'
import type { KubeObject } from '../../simulation/kube-api.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { underTrafficTo } from '../../test/support/cluster/traffic.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'

const TRAFFIC_SECONDS = 10
/** A busy machine can lose single requests. One bad pod of four loses a quarter. */
const HARMFUL_SHARE = 0.1
const CRASH_LOOP_RESTARTS = 2
const TRIAL_START_SECONDS = 15

export const restartsOf = ({ status }: KubeObject): number => status.containerStatuses?.[0]?.restartCount ?? 0

/** Describes the harm that a client's requests and the restart counts show now. It ignores the field Ready. */
export async function findHarm(cluster: RealCluster, workloads: readonly Workload[]): Promise<string[]> {
  return [...(await findFailingServices(cluster, workloads)), ...(await findCrashLoops(cluster, workloads))]
}

/** An early stop can prevent all harm. A new pod on a changed node then shows whether the change was bad. */
export async function findHarmToTrialPod(cluster: RealCluster, victim: Workload, nodeName: string): Promise<string[]> {
  const trial: Workload = { ...victim, name: 'trial', replicas: 1, startSeconds: 0, pod: { nodeName } }
  await cluster.create([trial])
  await sleep(TRIAL_START_SECONDS * 1000)
  return findHarm(cluster, [trial])
}

export interface Answers {
  readonly sent: number
  readonly failed: number
  /** The longest time without a successful request. */
  readonly silentSeconds: number
}

export async function answersDuring(cluster: RealCluster, workload: Workload, end: Promise<unknown>): Promise<Answers> {
  const [, traffic] = await underTrafficTo(cluster, [await cluster.serviceOf(workload)], () => end)
  const sent = traffic.sentTo(workload).toSorted((a, b) => Date.parse(a.sentAt) - Date.parse(b.sentAt))
  const bounds = sent.filter(({ error }, at) => error === undefined || at === 0 || at === sent.length - 1)
  const times = bounds.map(({ sentAt }) => Date.parse(sentAt) / 1000)
  const silentSeconds = Math.max(...times.map((time, at) => time - (times[at - 1] ?? time)))
  return { sent: sent.length, failed: traffic.failuresOf(workload).length, silentSeconds }
}

async function findFailingServices(cluster: RealCluster, workloads: readonly Workload[]): Promise<string[]> {
  const served = workloads.filter(({ replicas }) => replicas !== 'everyNode')
  const services = await Promise.all(served.map((workload) => cluster.serviceOf(workload)))
  const [, traffic] = await underTrafficTo(cluster, services, () => sleep(TRAFFIC_SECONDS * 1000))
  return served.flatMap((workload) => {
    const [failed, sent] = [traffic.failuresOf(workload).length, traffic.sentTo(workload).length]
    return failed > sent * HARMFUL_SHARE ? [`${workload.name} failed ${failed} of ${sent} requests`] : []
  })
}

async function findCrashLoops(cluster: RealCluster, workloads: readonly Workload[]): Promise<string[]> {
  const loops: string[] = []
  for (const workload of workloads) {
    for (const pod of await cluster.podsOf(workload)) {
      const node: string | undefined = pod.spec.nodeName
      if (node === undefined) continue
      const reboots = workload.replicas === 'everyNode' ? cluster.hosts.host(node).boots - 1 : 0
      const crashes = restartsOf(pod) - reboots
      if (crashes >= CRASH_LOOP_RESTARTS) loops.push(`${workload.name} crashed ${crashes} times on ${node}`)
    }
  }
  return loops
}

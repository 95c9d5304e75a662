import type { Step } from '../../../../src/activities/run/define-step.ts'
import { CLAIMS_MARK } from '../../../../src/core/drain/claims.ts'
import type { NodeChange, NodeRecord } from '../../../../src/core/model/node.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { PortError } from '../../../../src/ports/errors.ts'
import { aNode, aPod } from '../../../support/builders.ts'
import { WORKLOAD } from '../workloads/situations.ts'

export const KINDS = {
  'ReplicaSet shop/web': { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', createsAfterMs: 20 },
  'StatefulSet shop/web': { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', createsAfterMs: 600 },
  'Store.example.com shop/web': { apiVersion: 'example.com/v1', kind: 'Store', name: 'web', createsAfterMs: 15_000 },
}
export const DRAINED = ['w-1', 'w-2', 'w-3']
const START_MS = 2_000

type Pod = PodRecord & { readonly bornMs: number }
export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

/** One workload on four nodes. Requests take time, and each worker sees the cluster through watches that lag behind. */
export class PodModel {
  pods: readonly Pod[] = []
  nodes: readonly NodeRecord[] = [...DRAINED, 'w-4'].map((name) => aNode(name))
  fewest: number
  readonly #past: { atMs: number; pods: readonly Pod[]; nodes: readonly NodeRecord[] }[] = []
  readonly #kind: (typeof KINDS)[keyof typeof KINDS]
  readonly #wanted: number
  readonly delay: () => number
  #template = 'v1'
  #serial = 1

  constructor(id: keyof typeof KINDS, places: readonly string[], delay: () => number) {
    ;[this.#kind, this.#wanted, this.fewest, this.delay] = [KINDS[id], places.length, places.length, delay]
    this.pods = places.map((node) => ({ ...this.#newPod(node), ready: true, bornMs: 0 }))
    this.#past.push({ atMs: 0, pods: this.pods, nodes: this.nodes })
  }

  changeNode(name: string, change: Partial<NodeRecord>): NodeRecord {
    const node = { ...this.#node(name), ...change, resourceVersion: `${++this.#serial}` }
    this.nodes = this.nodes.map((one) => (one.name === name ? node : one))
    this.#set(this.pods)
    return node
  }

  async evict(uid: string): Promise<void> {
    if (!this.pods.some((pod) => pod.uid === uid)) return
    this.#set(this.pods.filter((pod) => pod.uid !== uid))
    await sleep(this.#kind.createsAfterMs)
    const open = this.nodes.filter(({ unschedulable }) => !unschedulable)
    const pod = this.#newPod(open[this.delay() % open.length]?.name ?? '')
    this.#set([...this.pods, pod])
    await sleep(START_MS)
    this.#set(this.pods.map((one) => (one === pod ? { ...pod, ready: true } : one)))
  }

  /** As a StatefulSet does: it deletes the next old pod a moment after it has seen all pods Ready. */
  async deploy(): Promise<void> {
    this.#template = 'v2'
    for (const { uid } of this.pods) {
      while (this.pods.filter(({ ready }) => ready).length < this.#wanted) await sleep(20)
      await sleep(this.delay())
      await this.evict(uid)
    }
  }

  podsSeen(lagMs: number): PodRecord[] {
    return this.#seen(lagMs).pods.map((pod) => {
      const ageMs = Date.now() - pod.bornMs
      return { ...pod, ageSeconds: ageMs / 1000, readySeconds: (ageMs - START_MS) / 1000 }
    })
  }

  /** After `diesAtMs`, the worker gets no more answers. */
  workerStep(lagMs: number, diesAtMs: number): Step {
    let own: NodeRecord | undefined
    const request = async <T>(act: () => T): Promise<T> => {
      await sleep(this.delay())
      const answer = act()
      await sleep(this.delay())
      if (Date.now() > diesAtMs) throw new PortError('unreachable', 'the worker is gone')
      return answer
    }
    const cached = () =>
      this.#seen(lagMs).nodes.map((one) =>
        one.name === own?.name && +own.resourceVersion > +one.resourceVersion ? own : one,
      )
    const cluster = {
      budgets: () => request(() => []),
      workload: () => request(() => ({ ...WORKLOAD, wanted: this.#wanted })),
      allPods: async () => ({ of: () => this.podsSeen(2 * lagMs), detachedOf: () => [] }),
      watchAllPods: () => ({ close: () => undefined }),
      recentNodes: async () => cached(),
      nodesSince: async (version: string) => {
        while (!this.#seen(lagMs).nodes.some((one) => +one.resourceVersion >= +version)) await sleep(10)
        return cached()
      },
      node: (name: string) => request(() => this.#node(name)),
      patchNode: (name: string, version: string, { annotations }: NodeChange) =>
        request(() => {
          if (this.#node(name).resourceVersion !== version) throw new PortError('conflict', 'the node has changed')
          own = this.changeNode(name, { claims: JSON.parse(annotations?.[CLAIMS_MARK] ?? '{}') })
          return own
        }),
    }
    const attempt = { signal: new AbortController().signal, mayStillAct: () => undefined }
    return { world: {}, attempt, connections: { cluster } } as unknown as Step
  }

  #node(name: string): NodeRecord {
    return this.nodes.find((one) => one.name === name) ?? aNode(name)
  }

  #seen(lagMs: number) {
    return this.#past.findLast(({ atMs }) => atMs <= Date.now() - lagMs) ?? { pods: [], nodes: [] }
  }

  #newPod(nodeName: string): Pod {
    const [name, labels] = [`web-${this.#serial++}`, { 'controller-revision-hash': this.#template }]
    return { ...aPod({ name, uid: name, nodeName, labels, ready: false, controller: this.#kind }), bornMs: Date.now() }
  }

  #set(pods: readonly Pod[]): void {
    this.pods = pods
    this.#past.push({ atMs: Date.now(), pods, nodes: this.nodes })
    this.fewest = Math.min(this.fewest, pods.filter(({ ready }) => ready).length)
  }
}

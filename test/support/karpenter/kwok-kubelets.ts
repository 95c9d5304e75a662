import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { type KubeletScript, NO_ODDITIES } from '../../../simulation/kubelets/kubelet-script.ts'
import { renewLease } from '../../../simulation/kubelets/node-lease.ts'
import { type NodeObject, readyOf, readyPatch } from '../../../simulation/kubelets/node-object.ts'
import type { PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { Pods } from '../../../simulation/kubelets/pods.ts'
import { watchLoop } from '../../../simulation/kubelets/watch-loop.ts'

/** A network plugin removes such a taint. Without it, a Node of kwok would get pods before it is Ready. */
export const STARTUP_TAINT = { key: 'example.com/network-not-ready', effect: 'NoSchedule' }
const HEARTBEAT_MS = 2_000
const REAL_BACK_OFF_MS = 10_000
const READY = { status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' } as const
/** The pods read only the address of their machine. */
const MACHINE = { ip: '192.0.2.1' } as SimulatedMachine

/** Plays the kubelet of each Node that another program creates, as kwok would. Its pods can also crash. */
export class KwokKubelets {
  readonly nodes = new Map<string, NodeObject>()
  /** By UID, with those that have no node yet. */
  readonly pods = new Map<string, PodObject>()
  /** Runs after each change of a pod. */
  onPods: () => void = () => undefined
  readonly #api: KubeApi
  readonly #containers: Pods
  readonly #closed = new AbortController()
  readonly #heartbeats = setInterval(() => void this.#beat(), HEARTBEAT_MS)

  constructor(api: KubeApi, odditiesOf: (node: NodeObject) => Partial<KubeletScript>) {
    this.#api = api
    this.#containers = new Pods({
      api,
      machine: (name) => (this.nodes.has(name) ? MACHINE : undefined),
      isUp: (name) => readyOf(this.nodes.get(name)?.status.conditions)?.status === 'True',
      script: (name) => {
        const node = this.nodes.get(name)
        return { ...NO_ODDITIES, backOffMs: REAL_BACK_OFF_MS, ...(node && odditiesOf(node)) }
      },
      markNotReadyAtOnce: false,
    })
    this.#follow<NodeObject>('nodes', (node, isGone) => {
      const { name } = node.metadata
      if (isGone) this.nodes.delete(name)
      else this.nodes.set(name, node)
      this.#containers.nodeUp(name, false)
    })
    this.#follow<PodObject>('pods', (pod, isGone) => {
      const { uid } = pod.metadata
      if (isGone) this.pods.delete(uid)
      else this.pods.set(uid, pod)
      if (isGone) this.#containers.removed(uid)
      else if (pod.spec.nodeName) this.#containers.seen(pod)
      this.onPods()
    })
  }

  close(): void {
    clearInterval(this.#heartbeats)
    this.#closed.abort()
    this.#containers.close()
  }

  #follow<T extends NodeObject | PodObject>(kind: string, see: (object: T, isGone: boolean) => void): void {
    const onList = (items: readonly T[]): void => {
      for (const item of items) see(item, false)
    }
    const onChange = (change: string, object: T): void => see(object, change === 'DELETED')
    void watchLoop<T>(this.#api, `/api/v1/${kind}`, {}, { onList, onChange }, this.#closed.signal)
  }

  /** The next heartbeat repeats a failed request. */
  async #beat(): Promise<void> {
    for (const node of [...this.nodes.values()]) {
      const { name, uid, resourceVersion } = node.metadata
      const patch = (part: string, body: unknown): Promise<unknown> =>
        this.#api.call('PATCH', `/api/v1/nodes/${name}${part}`, body).catch(() => undefined)
      await renewLease(this.#api, name, uid)
      const ready = readyPatch(node, READY, new Date().toISOString())
      const taints = node.spec.taints?.filter(({ key }) => key !== STARTUP_TAINT.key)
      if (ready !== null) {
        await patch('/status', { status: { nodeInfo: { bootID: uid, kubeletVersion: NO_ODDITIES.kubeletVersion } } })
        await patch('/status', ready)
      } else if (taints?.length !== node.spec.taints?.length)
        await patch('', { metadata: { resourceVersion }, spec: { taints } })
    }
  }
}

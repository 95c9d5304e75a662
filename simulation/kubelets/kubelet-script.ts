import type { SimulatedTaint } from '../cloud/cloud-state.ts'

/** Scripted misbehavior of one machine's kubelet. Tests can change it at any time. */
export interface KubeletScript {
  /** The kubelet runs and renews its Lease, but the node never becomes Ready. */
  neverReady: boolean
  /** A restart of the machine does not change the boot id, so clients cannot use the boot id to detect the restart. */
  keepsBootId: boolean
  /** Time that the node stays NotReady after each boot, in milliseconds. */
  notReadyMs: number
  /** The node stays Ready during a restart. Only the new boot id shows that the node has restarted. */
  fastReboot: boolean
  /** The node's ephemeral-storage does not grow with the disk, as on VMs without the tool `growpart`. */
  rootFsDoesNotGrow: boolean
  /** The node reports the CPUs and memory of its first boot, even after a resize of the machine. */
  keepsSize: boolean
  /** The kernel uses only these amounts, as with its parameters `maxcpus` and `mem`. */
  usesOnly: { readonly cpu?: number; readonly memoryMiB?: number }
  /** The node gets these taints at each boot and keeps them until a client removes them. */
  bootTaints: readonly SimulatedTaint[]
  /** The name that the kubelet uses for its Node from the next boot on. Null means the machine's name. */
  nodeName: string | null
  /** The kubelet never creates its Node object. If a client deletes the Node, it stays deleted. */
  doesNotRegister: boolean
  /** How far the node's clock is ahead of the correct time, in milliseconds. */
  clockAheadMs: number
  /**
   * The kubelet writes nothing: no Lease, no status of its Node, no status of a pod. So the Node keeps its Ready
   * condition until the node lifecycle controller notices. Source: test/cluster/bad-kubelet.test.ts.
   */
  cannotReachApiServer: boolean
  /**
   * New pods stay in `ContainerCreating`, as without CNI plugins. The node stays Ready, and its pods keep running.
   * Source: test/cluster/bad-services.test.ts.
   */
  cannotStartPods: boolean
  /** Pods with one of these values in their label `app` start on this node, but fail their readiness probes. */
  unreadyApps: readonly string[]
  /** Pods of these apps crash at each start on this node, before they are Ready. */
  failingApps: readonly string[]
  /** Pods of these apps become Ready on this node, and crash so many milliseconds after each start. */
  crashingApps: Readonly<Record<string, number>>
  /** The first back-off of a crash loop. It scales all later ones. A real kubelet has 10,000. */
  backOffMs: number
  /**
   * The node drops connections from pods on other nodes. Its own pods stay Ready, because their probes come from the
   * node. Their clients fail (`POD_NEEDS`).
   */
  isCutOff: boolean
  /** These checks of noderoll's test pod fail on this node. All pods stay Ready. */
  brokenPaths: readonly string[]
  /** The kubelet reports DiskPressure. The node stays Ready, and Kubernetes taints it. No pod is evicted. */
  hasDiskPressure: boolean
  /** The version that the kubelet reports. */
  kubeletVersion: string
  /**
   * The extended resources that the node reports. Without a driver, the amount is 0, and the node is still Ready.
   * Source: https://github.com/NVIDIA/k8s-device-plugin/issues/100.
   */
  devices: Readonly<Record<string, number>>
  /** The manifests of these static pods are gone at the next boot, so the kubelet deletes their mirror pods. */
  lostStaticPods: readonly string[]
}

export const NO_ODDITIES: Readonly<KubeletScript> = {
  neverReady: false,
  keepsBootId: false,
  notReadyMs: 0,
  fastReboot: false,
  rootFsDoesNotGrow: false,
  keepsSize: false,
  usesOnly: {},
  bootTaints: [],
  nodeName: null,
  doesNotRegister: false,
  clockAheadMs: 0,
  cannotReachApiServer: false,
  cannotStartPods: false,
  unreadyApps: [],
  failingApps: [],
  crashingApps: {},
  backOffMs: 100,
  isCutOff: false,
  brokenPaths: [],
  hasDiskPressure: false,
  kubeletVersion: 'v1.36.0',
  devices: {},
  lostStaticPods: [],
}

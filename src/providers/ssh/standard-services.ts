import type { MachineType } from '../../core/model/machine.ts'

/** Default settings of a service. services.yaml can override them. */
interface StandardService {
  /** Command that succeeds if the service works. Null: noderoll checks only the state in systemd. */
  readonly health: string | null
  /** How many seconds the service must stay healthy. Longer for etcd and API servers: other hosts need them. */
  readonly periodSeconds: number
  /** True if a restart of the service disturbs the pods of the node, or their traffic (KTRW-07). */
  readonly drain: boolean
}

const get = (url: string) => `curl --fail --silent --show-error --insecure --max-time 4 ${url}`

/** containerd also responds if its CRI plugin is disabled or has failed. The kubelet cannot use it then. */
const CRI_WORKS =
  'plugins=$(ctr plugins ls) && { echo "$plugins" | grep -Eq "^io.containerd.grpc.v1 +cri +.* ok *$" || ' +
  '{ echo "the CRI plugin of containerd is disabled or has failed"; false; }; }'

/** In the order in which noderoll updates the services of a host (KTRW-04). */
const STANDARD = new Map<string, StandardService>([
  ['etcd', { health: 'ETCDCTL_API=3 etcdctl endpoint health', periodSeconds: 15, drain: false }],
  ['kube-apiserver', { health: get('https://127.0.0.1:6443/readyz'), periodSeconds: 15, drain: false }],
  ['kube-controller-manager', { health: get('https://127.0.0.1:10257/healthz'), periodSeconds: 3, drain: false }],
  ['kube-scheduler', { health: get('https://127.0.0.1:10259/healthz'), periodSeconds: 3, drain: false }],
  ['containerd', { health: CRI_WORKS, periodSeconds: 3, drain: true }],
  ['kubelet', { health: get('http://127.0.0.1:10248/healthz'), periodSeconds: 3, drain: false }],
  ['kube-proxy', { health: get('http://127.0.0.1:10256/healthz'), periodSeconds: 3, drain: true }],
])

const OTHER: StandardService = { health: null, periodSeconds: 3, drain: false }

export const STANDARD_SERVICES: readonly string[] = [...STANDARD.keys()]

/** The services that run the pods of a Node. */
export const NODE_SERVICES: readonly string[] = ['containerd', 'kubelet']

export function standardService(name: string, role: MachineType): StandardService {
  const standard = STANDARD.get(name) ?? OTHER
  // Only a kubelet needs the CRI.
  const health = `if systemctl cat kubelet.service >/dev/null 2>&1; then ${CRI_WORKS}; else ctr version; fi`
  return name === 'containerd' && role !== 'worker' ? { ...standard, health } : standard
}

/** Reads the output of `--version`. Null for other programs, such as a shell that has started the service. */
export function versionIn(line: string): string | null {
  const version = /^(?:Kubernetes|etcd Version:|containerd \S+) v?(\d+\.\d+\.\d+)/.exec(line)?.[1]
  // A Kubernetes program reports 0.0.0 if its build has set no version.
  return version === undefined || version === '0.0.0' ? null : version
}

/** Compares the names of two services by the order of their updates. Services that are not in `STANDARD` come last. */
export function byUpdateOrder(a: { readonly name: string }, b: { readonly name: string }): number {
  const order = [...STANDARD.keys()]
  const place = ({ name }: { readonly name: string }) => (order.includes(name) ? order.indexOf(name) : order.length)
  return place(a) - place(b)
}

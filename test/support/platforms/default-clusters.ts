// New clusters of five platforms, with their usual add-ons. Each workload has only the fields that decide a move.

import type { KubeApi } from '../../../simulation/kube-api.ts'
import { addAksSafeguards } from './policies.ts'

type Fields = Readonly<Record<string, unknown>>

export interface DefaultCluster {
  /** The labels that name a pool. */
  readonly poolLabels: readonly [string, ...string[]]
  readonly objects: readonly Fields[]
  /** The user must give up the data of these workloads. */
  readonly mayLoseData?: readonly string[]
  /** What only the nodes of the old pool have, and the workloads that the user must then dismiss. */
  readonly ofOldPool?: { readonly labels: Record<string, string>; readonly ignore: readonly string[] }
  /** What the nodes of both pools have. */
  readonly nodes?: {
    readonly labels: Record<string, string>
    readonly taints: readonly Fields[]
    readonly devices: Record<string, number>
  }
  readonly addPolicies?: (api: KubeApi) => Promise<void>
}

const CRITICAL = {
  priorityClassName: 'system-cluster-critical',
  tolerations: [{ key: 'CriticalAddonsOnly', operator: 'Exists' }],
}
const ON_ANY_NODE = { tolerations: [{ operator: 'Exists' }] }
const KUBE_DNS = { 'k8s-app': 'kube-dns' }
const OPENSHIFT_DNS = { 'dns.operator.openshift.io/daemonset-dns': 'default' }
const LOGGING = 'cloud.google.com/gke-logging-variant'
const GPU = 'nvidia.com/gpu'
const ACCELERATOR = 'cloud.google.com/gke-accelerator'

interface Parts {
  readonly replicas?: number
  readonly labels?: Fields
  readonly pod?: Fields
  readonly container?: Fields
  readonly emptyDirs?: readonly string[]
  readonly hostPaths?: readonly string[]
}

function workload(
  kind: string,
  id: string,
  { replicas = 1, labels, pod, container, emptyDirs = [], hostPaths = [] }: Parts = {},
): Fields {
  const [namespace, name] = id.split('/')
  const sources = [...emptyDirs.map(() => ({ emptyDir: {} })), ...hostPaths.map((path) => ({ hostPath: { path } }))]
  const volumeMounts = [...emptyDirs, ...hostPaths].map((mountPath, at) => ({ name: `v${at}`, mountPath }))
  const containers = [{ name: 'main', image: `registry.example/${name}:1`, volumeMounts, ...container }]
  const volumes = sources.map((source, at) => ({ name: `v${at}`, ...source }))
  const template = {
    metadata: { labels: { app: name, ...labels } },
    spec: { terminationGracePeriodSeconds: 0, containers, volumes, ...pod },
  }
  const spec = { ...(kind !== 'DaemonSet' && { replicas }), selector: { matchLabels: { app: name } }, template }
  return { apiVersion: 'apps/v1', kind, metadata: { namespace, name }, spec }
}

const deployment = (id: string, parts?: Parts): Fields => workload('Deployment', id, parts)
const agent = (id: string, parts: Parts = {}): Fields =>
  workload('DaemonSet', id, { ...parts, pod: { ...ON_ANY_NODE, ...parts.pod } })

function budget(id: string, limit: Fields): Fields {
  const [namespace, name] = id.split('/')
  const spec = { ...limit, selector: { matchLabels: { app: name } } }
  return { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { namespace, name }, spec }
}

function dnsService(id: string, selector: Fields, targetPort = 53): Fields {
  const [namespace, name] = id.split('/')
  const spec = { clusterIP: '10.96.0.10', selector, ports: [{ port: 53, protocol: 'UDP', targetPort }] }
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name, labels: selector }, spec }
}

const coreDns = (replicas: number): Fields[] => [
  deployment('kube-system/coredns', { replicas, labels: KUBE_DNS, pod: CRITICAL, emptyDirs: ['/tmp'] }),
  dnsService('kube-system/kube-dns', KUBE_DNS),
]

export const DEFAULT_CLUSTERS = {
  EKS: {
    poolLabels: ['eks.amazonaws.com/nodegroup', 'alpha.eksctl.io/nodegroup-name'],
    objects: [
      ...coreDns(2),
      budget('kube-system/coredns', { maxUnavailable: 1 }),
      deployment('kube-system/ebs-csi-controller', {
        replicas: 2,
        pod: CRITICAL,
        emptyDirs: ['/var/lib/csi/sockets/pluginproxy/'],
      }),
      budget('kube-system/ebs-csi-controller', { maxUnavailable: 1 }),
      deployment('tigera-operator/tigera-operator', { pod: ON_ANY_NODE }),
      agent('kube-system/aws-node', { hostPaths: ['/opt/cni/bin', '/var/run/aws-node'] }),
      agent('kube-system/ebs-csi-node', { hostPaths: ['/var/lib/kubelet', '/dev'] }),
    ],
  },
  GKE: {
    poolLabels: ['cloud.google.com/gke-nodepool'],
    ofOldPool: { labels: { [LOGGING]: 'MAX_THROUGHPUT' }, ignore: ['kube-system/fluentbit-gke-*'] },
    objects: [
      deployment('kube-system/kube-dns', { replicas: 2, labels: KUBE_DNS, pod: CRITICAL }),
      dnsService('kube-system/kube-dns', KUBE_DNS),
      deployment('kube-system/konnectivity-agent', { replicas: 2, pod: CRITICAL }),
      deployment('gmp-system/gmp-operator', { emptyDirs: ['/etc/tls/private'] }),
      deployment('gmp-system/rule-evaluator', { replicas: 0 }),
      workload('StatefulSet', 'gke-managed-cim/kube-state-metrics'),
      agent('gmp-system/collector', { emptyDirs: ['/prometheus/data'] }),
      agent('kube-system/fluentbit-gke-max', {
        pod: { nodeSelector: { [LOGGING]: 'MAX_THROUGHPUT' } },
        hostPaths: ['/var/log'],
      }),
      agent('kube-system/pdcsi-node-windows', { pod: { nodeSelector: { 'kubernetes.io/os': 'windows' } } }),
    ],
  },
  AKS: {
    poolLabels: ['kubernetes.azure.com/agentpool', 'agentpool'],
    objects: [
      ...coreDns(2),
      budget('kube-system/coredns', { minAvailable: 1 }),
      deployment('kube-system/metrics-server', { replicas: 2, pod: CRITICAL, emptyDirs: ['/tmp'] }),
      budget('kube-system/metrics-server', { minAvailable: 1 }),
      deployment('kube-system/ama-logs-rs', { pod: ON_ANY_NODE, hostPaths: ['/var/log', '/etc/kubernetes'] }),
      deployment('kube-system/ama-metrics', { replicas: 2, pod: ON_ANY_NODE }),
      agent('kube-system/csi-azuredisk-node', { hostPaths: ['/var/lib/kubelet', '/etc/kubernetes'] }),
    ],
  },
  OpenShift: {
    poolLabels: ['hypershift.openshift.io/nodePool'],
    objects: [
      agent('openshift-dns/dns-default', { labels: OPENSHIFT_DNS }),
      dnsService('openshift-dns/dns-default', OPENSHIFT_DNS, 5353),
      deployment('openshift-ingress/router-default', { replicas: 2, pod: CRITICAL }),
      budget('openshift-ingress/router-default', { maxUnavailable: '50%' }),
      deployment('openshift-monitoring/metrics-server', { replicas: 2, emptyDirs: ['/var/log/metrics-server'] }),
      agent('openshift-ovn-kubernetes/ovnkube-node', { hostPaths: ['/var/run/openvswitch', '/var/lib/ovn-ic/etc'] }),
    ],
  },
  k3s: {
    poolLabels: ['pool'],
    // Traefik can keep the certificates of Let's Encrypt in /data.
    mayLoseData: ['kube-system/traefik'],
    objects: [
      ...coreDns(1),
      deployment('kube-system/traefik', { pod: CRITICAL, emptyDirs: ['/data', '/tmp'] }),
      deployment('kube-system/local-path-provisioner', { pod: CRITICAL }),
      deployment('kube-system/metrics-server', { pod: CRITICAL, emptyDirs: ['/tmp'] }),
      agent('kube-system/svclb-traefik'),
    ],
  },
} as const satisfies Readonly<Record<string, DefaultCluster>>

const WITH_GPU = { nodeSelector: { [ACCELERATOR]: 'nvidia-l4' } }
const ASKS_GPU = { resources: { limits: { [GPU]: 1 } } }
const PROBE = { tcpSocket: { port: 80 } }

/** These need the admission of a real API server. */
export const ADMITTING_CLUSTERS: Readonly<Record<string, DefaultCluster>> = {
  // Source: https://github.com/GoogleCloudPlatform/container-engine-accelerators, cmd/nvidia_gpu/device-plugin.yaml and
  // nvidia-driver-installer/cos/daemonset-preloaded.yaml.
  'GKE with a GPU pool': {
    poolLabels: DEFAULT_CLUSTERS.GKE.poolLabels,
    nodes: {
      labels: WITH_GPU.nodeSelector,
      taints: [{ key: GPU, value: 'present', effect: 'NoSchedule' }],
      devices: { [GPU]: 2 },
    },
    objects: [
      // It stands for the DNS pods of the cluster's other pool.
      deployment('kube-system/kube-dns', {
        replicas: 2,
        labels: KUBE_DNS,
        pod: { tolerations: [{ key: GPU, operator: 'Exists' }] },
      }),
      dnsService('kube-system/kube-dns', KUBE_DNS),
      agent('kube-system/nvidia-gpu-device-plugin', {
        pod: WITH_GPU,
        hostPaths: [
          '/var/lib/kubelet/device-plugins',
          '/var/lib/kubelet/pod-resources',
          '/dev',
          '/proc',
          '/home/kubernetes',
          '/etc/nvidia',
        ],
      }),
      agent('kube-system/nvidia-driver-installer', {
        pod: WITH_GPU,
        hostPaths: ['/', '/dev', '/home/kubernetes', '/var/lib/cos-tools', '/etc/nvidia'],
      }),
      // Only admission gives these two their toleration.
      deployment('models/serving', { replicas: 2, container: ASKS_GPU }),
      deployment('models/training', { replicas: 0, container: ASKS_GPU }),
    ],
  },
  // Source: https://github.com/kubernetes-sigs/blob-csi-driver, deploy/csi-blob-node.yaml.
  'AKS with its safeguards and its Blob driver': {
    poolLabels: DEFAULT_CLUSTERS.AKS.poolLabels,
    addPolicies: addAksSafeguards,
    objects: [
      ...DEFAULT_CLUSTERS.AKS.objects,
      agent('kube-system/csi-blob-node', {
        hostPaths: ['/var/lib/kubelet/', '/var/lib/kubelet/plugins_registry/', '/mnt', '/opt/microsoft/aznfs/data'],
      }),
      deployment('shop/web', {
        replicas: 2,
        container: {
          readinessProbe: PROBE,
          livenessProbe: PROBE,
          resources: { requests: { cpu: '100m', memory: '100Mi' } },
        },
      }),
    ],
  },
}

export type Storage = 'longhorn' | 'nfs' | 'local'

/** By default: a Deployment with one replica, rolling updates and no volume. */
export interface App {
  readonly kind?: 'StatefulSet' | 'DaemonSet'
  readonly replicas?: number
  readonly strategy?: 'Recreate'
  readonly claims?: readonly Storage[]
  /** The path at which the pod mounts an emptyDir. */
  readonly emptyDir?: string
  /** The label that its node must have. */
  readonly needs?: string
  /** For a disruption budget. */
  readonly minAvailable?: number
  readonly isCritical?: true
  readonly hasLoadBalancer?: true
  readonly isNeverReady?: true
}

export const NODE_LABELS: Readonly<Record<string, string>> = { 'w-1': 'usb', 'w-2': 'gpu' }
export const NODE_WITH_LOCAL_VOLUME = 'w-3'

const DAEMON: App = { kind: 'DaemonSet' }
const WRITER: App = { strategy: 'Recreate', claims: ['longhorn'] }
const MEDIA: App = { strategy: 'Recreate', claims: ['longhorn', 'nfs'] }

/** 40 workloads, by namespace and name. PostgreSQL and a backup job make 42. */
export const APPS: Readonly<Record<string, Readonly<Record<string, App>>>> = {
  'kube-system': {
    cilium: { ...DAEMON, isCritical: true },
    'cilium-operator': { isCritical: true },
    coredns: { replicas: 2, isCritical: true },
    'metrics-server': { emptyDir: '/tmp' },
    reloader: {},
  },
  'flux-system': {
    'source-controller': { strategy: 'Recreate', emptyDir: '/tmp' },
    'kustomize-controller': { emptyDir: '/tmp' },
    'helm-controller': { emptyDir: '/tmp' },
  },
  'cert-manager': { 'cert-manager': {}, cainjector: {}, webhook: {} },
  network: {
    'ingress-nginx': { replicas: 2, minAvailable: 1, hasLoadBalancer: true },
    'external-dns': { strategy: 'Recreate' },
    cloudflared: { replicas: 2 },
    'metallb-speaker': DAEMON,
  },
  'longhorn-system': { 'longhorn-manager': DAEMON, 'csi-attacher': { replicas: 3 } },
  monitoring: {
    prometheus: { kind: 'StatefulSet', emptyDir: '/prometheus' },
    alertmanager: { kind: 'StatefulSet', claims: ['longhorn'] },
    loki: { kind: 'StatefulSet', claims: ['local'] },
    grafana: { emptyDir: '/var/lib/grafana' },
    'kube-state-metrics': {},
    'node-exporter': DAEMON,
  },
  database: { 'cloudnative-pg': {}, redis: { kind: 'StatefulSet', claims: ['longhorn'] } },
  home: { 'home-assistant': WRITER, zigbee2mqtt: { ...WRITER, needs: 'usb' }, mosquitto: WRITER },
  media: { jellyfin: { ...MEDIA, needs: 'gpu' }, sonarr: MEDIA, radarr: MEDIA, prowlarr: WRITER, qbittorrent: MEDIA },
  selfhosted: {
    paperless: WRITER,
    vaultwarden: { strategy: 'Recreate', claims: ['nfs'] },
    gitea: { ...WRITER, minAvailable: 1 },
    homepage: { strategy: 'Recreate' },
    authentik: { minAvailable: 1 },
    wiki: { isNeverReady: true },
    ollama: { needs: 'large-gpu', isNeverReady: true },
  },
}

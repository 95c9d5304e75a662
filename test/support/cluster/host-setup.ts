import { readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { stringify } from 'yaml'
import { type ClusterPrograms, IMAGE } from '../../../scripts/programs/cluster-programs.mjs'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { ADMIN, type Credentials, KUBE_PROXY, kubeletUser } from './credentials.ts'

export const BIN = '/usr/local/bin'
const ETC = '/etc/kubernetes'
export const KUBELET_CONFIG = `${ETC}/kubelet.yaml`
export const KUBELET_KUBECONFIG = `${ETC}/kubelet.conf`
export const PROXY_KUBECONFIG = `${ETC}/kube-proxy.conf`
export const CONTAINERD_CONFIG = '/etc/containerd/config.toml'

export const SERVICE_RANGE = '10.96.0.0/24'
export const POD_RANGE = '10.244.0.0/16'
export const podRangeOf = ({ address }: SimulatedHost): string => `10.244.${address.split('.')[3]}.0/24`

/** Root in a container often may not lower an OOM score, so no service or pod of this cluster tries it. */
export const containerdSettings = (sandboxImage: string): string => `version = 2

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${sandboxImage}"
disable_apparmor = true
restrict_oom_score_adj = true

[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
`

export interface ClusterSetup {
  readonly programs: ClusterPrograms
  readonly credentials: Credentials
  readonly nodes: readonly SimulatedHost[]
}

/** This host has no kubelet. It runs kube-proxy for the client that counts failed requests. */
export async function setUpControlPlane(host: SimulatedHost, setup: ClusterSetup): Promise<void> {
  const { programs, credentials, nodes } = setup
  const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy']
  const asAdmin = `--kubeconfig=${ETC}/admin.conf --leader-elect=false`
  const apiServer = [
    `kube-apiserver --advertise-address=${host.address} --etcd-servers=http://127.0.0.1:2379`,
    `--tls-cert-file=${ETC}/server.crt --tls-private-key-file=${ETC}/server.key --token-auth-file=${ETC}/tokens.csv`,
    `--service-account-key-file=${ETC}/server.crt --service-account-signing-key-file=${ETC}/server.key`,
    `--service-account-issuer=https://kubernetes.default.svc --service-cluster-ip-range=${SERVICE_RANGE}`,
    `--kubelet-client-certificate=${ETC}/client.crt --kubelet-client-key=${ETC}/client.key`,
    '--kubelet-preferred-address-types=InternalIP',
    '--authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction',
  ]
  await install(host, nodes, {
    programs: [
      ...components.map((name) => join(programs.kubernetes, name)),
      join(programs.etcd, 'etcd'),
      join(programs.image, 'app'),
    ],
    files: {
      [`${ETC}/ca.crt`]: credentials.authority.cert,
      [`${ETC}/server.crt`]: credentials.server.cert,
      [`${ETC}/server.key`]: credentials.server.key,
      [`${ETC}/client.crt`]: credentials.kubeletClient.cert,
      [`${ETC}/client.key`]: credentials.kubeletClient.key,
      [`${ETC}/tokens.csv`]: credentials.tokenFile,
      [PROXY_KUBECONFIG]: credentials.kubeconfigOf(KUBE_PROXY),
      [`${ETC}/admin.conf`]: credentials.kubeconfigOf(ADMIN),
    },
    units: {
      etcd: daemon('etcd --data-dir=/var/lib/etcd', 'routes', 'Type=notify'),
      'kube-apiserver': daemon(apiServer.join(' '), 'etcd'),
      'kube-controller-manager': daemon(`kube-controller-manager ${asAdmin} --root-ca-file=${ETC}/ca.crt`, 'etcd'),
      'kube-scheduler': daemon(`kube-scheduler ${asAdmin}`, 'etcd'),
      // kube-proxy starts only if a Node has its host name.
      'kube-proxy': daemon(`${kubeProxy(host)} --hostname-override=${nodes[0]?.name}`, 'routes'),
    },
  })
}

export async function setUpNode(host: SimulatedHost, providerId: string, setup: ClusterSetup): Promise<void> {
  const { programs, credentials, nodes } = setup
  const kubelet = `kubelet --config=${KUBELET_CONFIG} --kubeconfig=${KUBELET_KUBECONFIG} --node-ip=${host.address}`
  const authentication = { x509: { clientCAFile: `${ETC}/ca.crt` } }
  await install(host, nodes, {
    programs: ['kubelet', 'kube-proxy'].map((name) => join(programs.oldNode, name)),
    files: {
      [PROXY_KUBECONFIG]: credentials.kubeconfigOf(KUBE_PROXY),
      [KUBELET_KUBECONFIG]: credentials.kubeconfigOf(kubeletUser(host.name)),
      [`${ETC}/ca.crt`]: credentials.authority.cert,
      [KUBELET_CONFIG]: stringify({ ...KUBELET_SETTINGS, providerID: providerId, authentication }),
      [CONTAINERD_CONFIG]: containerdSettings(IMAGE),
      '/etc/cni/net.d/pods.conflist': podNetwork(host),
      '/var/lib/image.tar': await readFile(join(programs.image, 'image.tar')),
    },
    units: {
      containerd: CONTAINERD_UNIT,
      image: atBoot(['ctr --namespace k8s.io images import /var/lib/image.tar'], 'containerd'),
      kubelet: daemon(kubelet, 'image'),
      'kube-proxy': daemon(kubeProxy(host), 'routes'),
    },
  })
}

/** With 0, kube-proxy does not resize the connection table, which all hosts share with this machine. */
export function kubeProxy({ address }: SimulatedHost): string {
  const network = `--bind-address=${address} --cluster-cidr=${POD_RANGE}`
  return `kube-proxy --kubeconfig=${PROXY_KUBECONFIG} ${network} --oom-score-adj=0 --conntrack-max-per-core=0`
}

export const KUBELET_SETTINGS = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  protectKernelDefaults: true,
  oomScoreAdj: 0,
  maxOpenFiles: 4096,
  failSwapOn: false,
  // There is no registry from which a node could pull the image of the workloads again.
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': '1Mi' },
}

export const CONTAINERD_UNIT = daemon(
  '/usr/bin/containerd',
  'routes',
  'Type=notify',
  'KillMode=process',
  'Delegate=yes',
)

export function podNetwork(host: SimulatedHost): string {
  const ipam = { type: 'host-local', subnet: podRangeOf(host), dataDir: '/run/pod-addresses' }
  const bridge = { type: 'bridge', isDefaultGateway: true, hairpinMode: true, ipam }
  return JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins: [bridge] })
}

interface Installation {
  /** Paths on this machine. */
  readonly programs: readonly string[]
  readonly files: Readonly<Record<string, string | Buffer>>
  readonly units: Readonly<Record<string, string>>
}

/** Gives a host its network and these programs, files and units. Starts the units. */
export async function install(host: SimulatedHost, nodes: readonly SimulatedHost[], own: Installation): Promise<void> {
  // The host sees the files of this machine, which can have its own Kubernetes.
  await host.run(`rm -rf ${ETC} /etc/cni /opt/cni /var/lib/etcd /etc/systemd/system/*.service.d`)
  // Debian creates these links when it installs the package, but the package is only unpacked.
  await host.run(
    'for name in "" -save -restore; do for ip in ip ip6; do ln -sf xtables-nft-multi /usr/sbin/"$ip"tables$name; done; done',
  )
  const routes = [
    'sysctl net.ipv4.ip_forward=1',
    `ip route add ${SERVICE_RANGE} dev eth0`,
    ...nodes.filter((node) => node !== host).map((node) => `ip route add ${podRangeOf(node)} via ${node.address}`),
  ]
  const units = { routes: atBoot(routes, 'systemd-journald'), ...own.units }
  const files = {
    '/etc/resolv.conf': '',
    '/etc/hosts': `127.0.0.1 localhost\n${host.address} ${host.name}\n`,
    ...own.files,
  }
  for (const path of own.programs) await host.write(join(BIN, basename(path)), await readFile(path), 0o755)
  for (const [path, content] of Object.entries(files)) await host.write(path, content)
  for (const [name, text] of Object.entries(units)) await host.write(`/etc/systemd/system/${name}.service`, text)
  await host.run(`systemctl enable --now ${Object.keys(units).join(' ')}`)
}

/** From the next boot on, these commands follow the setup of the network. They replace earlier ones with this name. */
export function runAtBoot(host: SimulatedHost, name: string, commands: readonly string[]): Promise<void> {
  const lines = commands.map((command) => `ExecStart=${command}\n`)
  return host.write(`/etc/systemd/system/routes.service.d/${name}.conf`, `[Service]\n${lines.join('')}`)
}

export function daemon(command: string, after: string, ...settings: string[]): string {
  const start = command.startsWith('/') ? command : `${BIN}/${command}`
  return unit(after, [`ExecStart=${start}`, 'Restart=always', 'RestartSec=2', ...settings])
}

function atBoot(commands: readonly string[], after: string): string {
  return unit(after, ['Type=oneshot', 'RemainAfterExit=yes', ...commands.map((command) => `ExecStart=${command}`)])
}

function unit(after: string, settings: readonly string[]): string {
  return `[Unit]
After=${after}.service
StartLimitIntervalSec=0

[Service]
${settings.join('\n')}

[Install]
WantedBy=multi-user.target
`
}

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import type { KubeadmPrograms } from '../../../scripts/programs/kubeadm/programs.mjs'
import type { PackageRepository } from '../../../simulation/hosts/packages/package-repository.ts'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import {
  CONTAINERD_CONFIG,
  CONTAINERD_UNIT,
  containerdSettings,
  daemon,
  install,
  kubeProxy,
  PROXY_KUBECONFIG,
  podNetwork,
} from '../cluster/host-setup.ts'
import { IMAGE_REPOSITORY, MIRROR, repositoryUrl } from './mirror.ts'

export const KUBERNETES_SOURCE = '/etc/apt/sources.list.d/kubernetes.list'
/** Stands for the packages of the operating system. */
export const SYSTEM_PACKAGE = 'system'

/**
 * kubeadm gives CoreDNS the tenth address of the Services. A UDP packet can get lost when kube-proxy changes its rules.
 * By default, the resolver would repeat it only after the time limit of a request.
 */
const CLIENT_RESOLVER = 'nameserver 10.96.0.10\noptions timeout:1\n'

/** All files of the hosts are in memory, so containerd keeps only the unpacked copy of an image. */
const MORE_CONTAINERD_SETTINGS = `
[plugins."io.containerd.grpc.v1.cri".containerd]
discard_unpacked_layers = true

[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { SystemdCgroup = true }

[plugins."io.containerd.grpc.v1.cri".registry.mirrors."${MIRROR}"]
endpoint = ["http://${MIRROR}"]
`

/** By default, kubeadm waits five minutes for a static pod that never starts. */
const UPGRADE_SETTINGS = {
  apiVersion: 'kubeadm.k8s.io/v1beta4',
  kind: 'UpgradeConfiguration',
  timeouts: { upgradeManifests: '150s' },
}

export interface KubeadmSetup {
  readonly programs: KubeadmPrograms
  readonly nodes: readonly SimulatedHost[]
  readonly controlNodes: readonly SimulatedHost[]
  readonly hosts: SimulatedHosts
  /** The repository of the operating system. */
  readonly updates: PackageRepository
}

/** Follows kubeadm's manual up to `kubeadm init`: a container runtime, the repository, and three held packages. */
export async function setUpNode(host: SimulatedHost, { programs, nodes, hosts, updates }: KubeadmSetup): Promise<void> {
  const pause = Object.keys(programs.images).find((name) => name.startsWith('pause:'))
  await updates.installOn(host, [SYSTEM_PACKAGE])
  await install(host, nodes, {
    programs: [],
    files: {
      // CoreDNS needs an upstream server that is not a loopback address. Nothing listens at this one.
      '/etc/resolv.conf': `nameserver ${hosts.ownAddress}\n`,
      '/etc/hosts': `127.0.0.1 localhost\n${host.address} ${host.name}\n${hosts.ownAddress} ${MIRROR}\n`,
      [KUBERNETES_SOURCE]: `deb [trusted=yes] ${repositoryUrl(programs.upgrade.from)} /\n`,
      // An API server whose etcd has stopped does not end, so each shutdown would take 90 s.
      '/etc/systemd/system.conf.d/stop.conf': '[Manager]\nDefaultTimeoutStopSec=15s\n',
      '/etc/kubernetes/kubeadm-upgrade.yaml': stringify(UPGRADE_SETTINGS),
      [CONTAINERD_CONFIG]: containerdSettings(`${IMAGE_REPOSITORY}/${pause}`) + MORE_CONTAINERD_SETTINGS,
      '/etc/cni/net.d/pods.conflist': podNetwork(host),
      '/var/lib/image.tar': await readFile(join(programs.image, 'image.tar')),
    },
    units: { containerd: CONTAINERD_UNIT },
  })
  const packages = 'kubeadm kubelet kubectl'
  const commands = [
    'apt-get update --error-on=any',
    `apt-get install --yes ${packages}`,
    'apt-get clean',
    `apt-mark hold ${packages}`,
    'systemctl enable kubelet',
    'ctr --namespace k8s.io images import /var/lib/image.tar',
  ]
  await runAsRoot(host, commands.join(' && '))
}

/** One address for all API servers. HAProxy takes a server out within two checks, and repeats a refused connection. */
export async function setUpBalancer(host: SimulatedHost, setup: KubeadmSetup): Promise<void> {
  const { programs, nodes, controlNodes } = setup
  const settings = `global
  maxconn 2000
listen api
  bind :6443
  mode tcp
  timeout connect 2s
  timeout check 10s
  timeout client 1h
  timeout server 1h
  retries 3
  option redispatch 1
  option httpchk GET /readyz
  default-server check check-ssl verify none inter 1s fall 2 rise 2 on-marked-down shutdown-sessions
${controlNodes.map(({ name, address }) => `  server ${name} ${address}:6443\n`).join('')}`
  await install(host, nodes, {
    programs: [join(programs.kubernetes, 'kube-proxy'), join(programs.image, 'app')],
    files: { '/etc/haproxy/haproxy.cfg': settings, '/etc/resolv.conf': CLIENT_RESOLVER },
    units: { haproxy: daemon('/usr/sbin/haproxy -db -f /etc/haproxy/haproxy.cfg', 'routes') },
  })
}

/** Lets a host without a Node reach the Services. Its kube-proxy borrows the name of a Node. */
export async function startKubeProxy(host: SimulatedHost, kubeconfig: string, node: string): Promise<void> {
  await host.write(PROXY_KUBECONFIG, kubeconfig)
  await host.run(`systemd-run --unit=kube-proxy -p Restart=always ${kubeProxy(host)} --hostname-override=${node}`)
}

/** Runs a command without the variables of this process, which can name a proxy. */
export function runAsRoot(host: SimulatedHost, command: string): Promise<string> {
  return host.run(`env -i HOME=/root PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive sh -c '${command}'`)
}

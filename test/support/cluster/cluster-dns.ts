import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { BUSYBOX_IMAGE } from '../../../scripts/programs/cluster-programs.mjs'
import { COREDNS_IMAGE, ensureCoreDns } from '../../../scripts/programs/coredns.mjs'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { BIN, KUBELET_CONFIG } from './host-setup.ts'
import { PATIENTLY, type RealCluster } from './real-cluster.ts'

const ADDRESS = '10.96.0.10'
const DOMAIN = 'cluster.local'
const COREFILE = `. {
  ready
  health {
    lameduck 5s
  }
  kubernetes ${DOMAIN} in-addr.arpa
  prometheus :9153
  forward . /etc/resolv.conf
}
`

/** Gives the nodes a resolver, and the pods two replicas of CoreDNS with the names and labels of kubeadm. */
export async function addDns(cluster: RealCluster): Promise<void> {
  const folder = await ensureCoreDns()
  await Promise.all([cluster.importImage(folder), startResolver(cluster.controlPlane, folder)])
  const settings = stringify({ clusterDNS: [ADDRESS], clusterDomain: DOMAIN })
  for (const host of cluster.nodes) {
    await host.write('/etc/resolv.conf', `nameserver ${cluster.controlPlane.address}\n`)
    await host.run(`echo '${settings}' >>${KUBELET_CONFIG} && systemctl restart kubelet`)
  }
  await cluster.createObjects(objectsOfCoreDns())
  const limit = `--timeout=${PATIENTLY.timeoutMs}ms`
  await cluster.kubectl('rollout', 'status', '--namespace=kube-system', 'deployment/coredns', limit)
}

/** It knows only the name of the registry, for which noderoll's test pod asks. */
async function startResolver(host: SimulatedHost, folder: string): Promise<void> {
  const [registry] = BUSYBOX_IMAGE.split('/')
  await host.write(`${BIN}/coredns`, await readFile(join(folder, 'coredns')), 0o755)
  await host.write('/etc/Corefile', `. {\n  hosts {\n    ${host.address} ${registry}\n  }\n}\n`)
  await host.run(`systemd-run --unit=resolver ${BIN}/coredns -conf /etc/Corefile`)
}

function objectsOfCoreDns(): object[] {
  const [name, namespace] = ['coredns', 'kube-system']
  const labels = { 'k8s-app': 'kube-dns' }
  const metadata = { name, namespace, labels }
  const container = {
    name,
    image: COREDNS_IMAGE,
    args: ['-conf', '/etc/coredns/Corefile'],
    ports: [{ name: 'dns', containerPort: 53, protocol: 'UDP' }],
    volumeMounts: [{ name, mountPath: '/etc/coredns' }],
    readinessProbe: { httpGet: { port: 8181, path: '/ready' }, periodSeconds: 1, timeoutSeconds: 5 },
  }
  const pod = {
    serviceAccountName: name,
    priorityClassName: 'system-cluster-critical',
    dnsPolicy: 'Default',
    containers: [container],
    volumes: [{ name, configMap: { name } }],
  }
  const deployment = { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } }
  const ports = [
    { name: 'dns', port: 53, protocol: 'UDP' },
    { name: 'dns-tcp', port: 53, protocol: 'TCP' },
  ]
  const service = { clusterIP: ADDRESS, selector: labels, ports }
  const resources = ['endpoints', 'endpointslices', 'namespaces', 'pods', 'services']
  const rules = [{ apiGroups: ['', 'discovery.k8s.io'], resources, verbs: ['list', 'watch'] }]
  const binding = { roleRef: { kind: 'ClusterRole', name }, subjects: [{ kind: 'ServiceAccount', name, namespace }] }
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name } }
  return [
    { ...rbac, kind: 'ClusterRole', rules },
    { ...rbac, kind: 'ClusterRoleBinding', ...binding },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { Corefile: COREFILE } },
    { apiVersion: 'v1', kind: 'Service', metadata: { ...metadata, name: 'kube-dns' }, spec: service },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: deployment },
  ]
}

// A real etcd and real API servers with the processes, files, ports and CAs of k3s and RKE2, but not those programs.
// Sources: pkg/etcd/etcd.go and pkg/daemons/control of k3s, and pkg/executor/staticpod of RKE2.
import { execFile } from 'node:child_process'
import { copyFile, cp, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { stringify } from 'yaml'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { waitUntil } from '../wait.ts'
import { folderWith } from './folder-with.ts'

/** k3s has no process named etcd or kube-apiserver. Here, it also has a `--data-dir` of its own. */
const LAYOUTS = {
  k3s: { data: '/srv/k3s', etcd: 'embedded', apiServer: 'k3s-server', bind: '127.0.0.1', port: 6444 },
  rke2: { data: '/var/lib/rancher/rke2', etcd: 'etcd', apiServer: 'kube-apiserver', bind: '0.0.0.0', port: 6443 },
} as const

export type Distribution = keyof typeof LAYOUTS

/**
 * Starts the units `store` and `api` on each server. With `database`, only that host has a `store`: it stands for an
 * SQL database, which k3s also offers to its API server in the protocol of etcd.
 */
export async function startServers(
  distribution: Distribution,
  servers: readonly SimulatedHost[],
  database?: SimulatedHost,
): Promise<void> {
  const { data, bind, port, ...programs } = LAYOUTS[distribution]
  const [home, tls] = [`${data}/server`, `${data}/server/tls`]
  const members = database ? [database] : servers
  const all = [...new Set([...servers, ...members])]
  const [{ dir }, certificates] = await Promise.all([ensureControlPlane(), issueCertificates(all)])
  const start = async (host: SimulatedHost, unit: string, program: string, as: string, flags: string) => {
    await copyFile(join(dir, program), join(host.root, 'usr/local/bin', as))
    const service = `ExecStart=/usr/local/bin/${as} ${flags}\nWorkingDirectory=${home}\nRestart=always\nRestartSec=2\nTimeoutStopSec=2`
    await host.write(
      `/etc/systemd/system/${unit}.service`,
      `[Service]\n${service}\n[Install]\nWantedBy=multi-user.target\n`,
    )
    if (distribution === 'rke2') await host.write(`${data}/agent/pod-manifests/${program}.yaml`, '')
    await host.run(`systemctl enable --now ${unit}`)
  }
  for (const host of all) await cp(certificates, join(host.root, tls), { recursive: true })
  for (const host of members) {
    await host.write(`${home}/db/etcd/config`, etcdConfig(home, host, members))
    await start(host, 'store', 'etcd', programs.etcd, `--config-file=${home}/db/etcd/config`)
  }
  const local = `https://127.0.0.1:${port}`
  for (const host of servers) {
    const cluster = { server: local, 'certificate-authority': `${tls}/server-ca.crt` }
    await host.write(`${home}/cred/api-server.kubeconfig`, stringify({ clusters: [{ cluster, name: 'local' }] }))
    const flags = [
      `--advertise-address=${host.address} --bind-address=${bind} --secure-port=${port}`,
      `--anonymous-auth=false --authorization-mode=Node,RBAC --client-ca-file=${tls}/client-ca.crt`,
      `--etcd-servers=https://${database?.address ?? '127.0.0.1'}:2379 --etcd-cafile=${tls}/etcd/server-ca.crt`,
      `--etcd-certfile=${tls}/etcd/client.crt --etcd-keyfile=${tls}/etcd/client.key`,
      `--kubelet-client-certificate=${tls}/client-kube-apiserver.crt --kubelet-client-key=${tls}/client-kube-apiserver.key`,
      `--tls-cert-file=${tls}/serving-kube-apiserver.crt --tls-private-key-file=${tls}/serving-kube-apiserver.key`,
      `--service-account-issuer=test --service-account-key-file=${tls}/service.key`,
      `--service-account-signing-key-file=${tls}/service.key`,
    ]
    await start(host, 'api', 'kube-apiserver', programs.apiServer, flags.join(' '))
  }
  const login = '--cacert server-ca.crt --cert client-kube-apiserver.crt --key client-kube-apiserver.key'
  const ask = `cd ${tls}; curl -fs --noproxy '*' ${login} ${local}/readyz || sleep 1`
  for (const host of servers)
    await waitUntil(() => host.run(ask), { for: `the API on ${host.name}`, timeoutMs: 180_000 })
}

function etcdConfig(home: string, host: SimulatedHost, members: readonly SimulatedHost[]): string {
  const nameOf = ({ name }: SimulatedHost): string => `${name}-0a1b2c3d`
  const peerOf = ({ address }: SimulatedHost): string => `http://${address}:2380`
  return stringify({
    name: nameOf(host),
    'data-dir': `${home}/db/etcd`,
    'election-timeout': 5000,
    'heartbeat-interval': 500,
    'advertise-client-urls': `https://${host.address}:2379`,
    'listen-client-urls': `https://127.0.0.1:2379,https://${host.address}:2379`,
    'listen-client-http-urls': 'https://127.0.0.1:2382',
    'listen-peer-urls': peerOf(host),
    'initial-advertise-peer-urls': peerOf(host),
    'initial-cluster': members.map((one) => `${nameOf(one)}=${peerOf(one)}`).join(),
    'client-transport-security': {
      'cert-file': `${home}/tls/etcd/server-client.crt`,
      'key-file': `${home}/tls/etcd/server-client.key`,
      'client-cert-auth': true,
      'trusted-ca-file': `${home}/tls/etcd/server-ca.crt`,
    },
  })
}

/** Servers and clients have separate CAs, and each certificate file ends with its CA. */
const CERTIFICATES = `
new() {
  name=$1; shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $name.key -out $name.crt \\
    -subj "/CN=$(echo $name | tr / -)" "$@"
}
leaf() {
  new $1 -CA $2.crt -CAkey $2.key -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=$3 -addext subjectAltName=$names
  cat $2.crt >>$1.crt
}
names=$1
for ca in server-ca client-ca etcd/server-ca; do new $ca; done
leaf etcd/server-client etcd/server-ca serverAuth,clientAuth
leaf etcd/client etcd/server-ca clientAuth
leaf serving-kube-apiserver server-ca serverAuth
leaf client-kube-apiserver client-ca clientAuth
openssl genrsa -out service.key
`

async function issueCertificates(hosts: readonly SimulatedHost[]): Promise<string> {
  const cwd = await folderWith({})
  await mkdir(join(cwd, 'etcd'))
  const names = ['127.0.0.1', ...hosts.map(({ address }) => address)].map((address) => `IP:${address}`)
  await promisify(execFile)('sh', ['-ec', CERTIFICATES, 'sh', names.join()], { cwd })
  return cwd
}

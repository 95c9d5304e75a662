import { join } from 'node:path'
import { run } from '../../../scripts/cache.mjs'
import { ROOT } from '../../../scripts/install.mjs'
import { ensureClusterPrograms, UPGRADE } from '../../../scripts/programs/cluster-programs.mjs'
import { ensureNodeDisk } from '../../../scripts/programs/libvirt/libvirt.mjs'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, PATIENTLY, requireIsolation } from '../cluster/cluster.ts'
import { ADMIN, Credentials, kubeletUser } from '../cluster/credentials.ts'
import { objectsOf, PORT } from '../cluster/workloads.ts'
import { ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { TestHypervisor } from './hypervisor.ts'

/** The disk of the nodes knows this address and these names. */
const ADDRESS = '192.0.2.1'
const NODES = ['w-1', 'w-2']
/** Each domain has the name of the other's node. A match by name would stop the wrong VM. */
export const DOMAINS = [...NODES].reverse()
export const EMULATED = { timeoutMs: 600_000, everyMs: 2_000 } as const
const FAST_BOOT = 'quiet mitigations=off norandmaps nowatchdog no_timer_check cryptomgr.notests'

/** Two emulated VMs with real kubelets and the Deployment `web`. The control plane runs beside the hypervisor. */
export class VmCluster {
  readonly hypervisor = new TestHypervisor()
  readonly credentials = new Credentials(ADDRESS, [])
  readonly api = new KubeApi(this.credentials.accessOf(ADMIN))
  readonly #processes = new ProcessGroup('vm-cluster')

  async start(): Promise<void> {
    requireIsolation()
    await run('sh', ['-ec', `ip link add vms up type bridge; ip address add ${ADDRESS}/24 dev vms`])
    await this.hypervisor.start()
    for (const [index, node] of NODES.entries()) await this.#startVm(DOMAINS[index] ?? '', node)
    await this.#startControlPlane()
    await waitUntil(async () => (await this.readyPods()) === 2, { for: 'the pods of web', ...EMULATED })
  }

  async readyPods(): Promise<number> {
    return (await this.api.list('/api/v1/namespaces/default/pods')).filter(isReady).length
  }

  /** The version of the control groups that a kubelet reports in its metrics. */
  async cgroupVersionOf({ status }: KubeObject): Promise<number> {
    const { address } = status.addresses.find(({ type }: { type: string }) => type === 'InternalIP')
    const metrics = await (await fetch(`http://${address}:10255/metrics`)).text()
    return Number(/^kubelet_cgroup_version (\d)$/m.exec(metrics)?.[1])
  }

  /** How often the kernel of each node has turned its VM off. */
  shutdowns(): Promise<number[]> {
    return Promise.all(
      NODES.map(async (node) => (await this.hypervisor.read(`${node}.serial`)).split('reboot: Power down').length - 1),
    )
  }

  async stop(): Promise<void> {
    this.api.close()
    await Promise.all([this.#processes.stop(), this.hypervisor.stop()])
    await run('ip', ['link', 'delete', 'vms'])
  }

  async #startVm(name: string, node: string): Promise<void> {
    const { hypervisor } = this
    const [base, disk] = [await ensureNodeDisk(), `${hypervisor.folder}/disks/${name}`]
    await hypervisor.run('qemu-img', 'create', '-f', 'qcow2', '-F', 'raw', '-b', `${base}/disk.raw`, disk)
    await hypervisor.define(`<domain type='qemu'>
      <name>${name}</name><memory unit='GiB'>1</memory><vcpu>1</vcpu><features><acpi/><apic/></features>
      <os><type arch='x86_64' machine='pc'>hvm</type><kernel>${base}/vmlinuz</kernel><initrd>${base}/initrd</initrd>
        <cmdline>root=/dev/vda rw console=ttyS0 ${FAST_BOOT} systemd.hostname=${node}</cmdline></os>
      <devices>
        <disk type='file'><driver type='qcow2' cache='unsafe'/><source file='${disk}'/><target dev='vda'/></disk>
        <interface type='bridge'><source bridge='vms'/><model type='virtio'/><driver name='qemu'/><rom enabled='no'/></interface>
        <serial type='file'><source path='${hypervisor.folder}/${node}.serial' append='on'/></serial>
        <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
        <controller type='usb' model='none'/>
      </devices></domain>`)
    await hypervisor.virsh(`pool-refresh disks; start ${name}`)
  }

  async #startControlPlane(): Promise<void> {
    const { credentials, hypervisor, api } = this
    const { folder } = this.#processes
    const { etcd, kubernetes, kubectl } = await ensureClusterPrograms(UPGRADE)
    const start = (from: string, name: string, args: string[]): Promise<unknown> =>
      this.#processes.start({ name, program: join(from, name), args })
    const tokens = NODES.map((node) => `${node},${kubeletUser(node)},${node},system:nodes\n`).join('')
    const key = await hypervisor.file('api.key', credentials.server.key)
    const cert = await hypervisor.file('api.crt', credentials.server.cert)
    const admin = `--kubeconfig=${await hypervisor.file('admin', credentials.kubeconfigOf(ADMIN))}`
    await start(etcd, 'etcd', [`--data-dir=${folder}/etcd`, '--unsafe-no-fsync'])
    await start(kubernetes, 'kube-apiserver', [
      `--advertise-address=${ADDRESS}`,
      '--etcd-servers=http://127.0.0.1:2379',
      `--token-auth-file=${await hypervisor.file('tokens', credentials.tokenFile + tokens)}`,
      `--tls-cert-file=${cert}`,
      `--tls-private-key-file=${key}`,
      `--service-account-key-file=${cert}`,
      `--service-account-signing-key-file=${key}`,
      '--service-account-issuer=https://kubernetes.default.svc',
      '--service-cluster-ip-range=203.0.113.0/24',
      '--authorization-mode=Node,RBAC',
      '--enable-admission-plugins=NodeRestriction',
    ])
    await waitUntil(async () => (await api.call('GET', '/readyz')).status === 200, {
      for: 'the API server',
      ...PATIENTLY,
    })
    const alone = [admin, '--leader-elect=false', '--secure-port=0']
    await start(kubernetes, 'kube-controller-manager', [...alone, `--flex-volume-plugin-dir=${folder}`])
    await start(kubernetes, 'kube-scheduler', alone)
    const acceptPods = async (): Promise<boolean> =>
      (await api.list('/api/v1/nodes')).filter((node) => isReady(node) && !node.spec.taints).length === NODES.length
    await waitUntil(acceptPods, { for: 'the nodes', ...EMULATED })

    const container = { readinessProbe: { httpGet: { port: PORT }, periodSeconds: 5, timeoutSeconds: 10 } }
    const items = objectsOf({ name: 'web', replicas: 2, minAvailable: 1, startSeconds: 0, container })
    const web = await hypervisor.file('web.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    const manifests = ['rbac', 'records', 'test-pod'].map((name) => `${ROOT}deploy/${name}.yaml`)
    const files = [web, ...manifests].map((file) => `--filename=${file}`)
    await run(join(kubectl, 'kubectl'), [admin, `--cache-dir=${folder}`, 'create', '--validate=false', ...files])
  }
}

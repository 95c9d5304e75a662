import type { HostFacts } from '../../core/model/machine.ts'
import type { HostState } from './host-state.ts'

/** The folders of static pods: kubeadm's, which most installers share, and that of RKE2. */
const MANIFESTS = '/etc/kubernetes/manifests /var/lib/rancher/rke2/agent/pod-manifests'

/**
 * Prints the ids that a kubelet on this host reports, from the same files as cAdvisor, and the static pods of servers.
 * A process named etcd would prove nothing, because workloads run their own.
 */
export const IDENTITY = `
print_id() { [ -r "$2" ] && { value=; read -r value < "$2" || :; echo "id $1 $value"; }; }
print_id bootId /proc/sys/kernel/random/boot_id || :
print_id osId /etc/machine-id || print_id osId /var/lib/dbus/machine-id || :
print_id systemUuid /sys/class/dmi/id/product_uuid || :
for folder in ${MANIFESTS}; do for name in etcd kube-apiserver; do for type in yaml yml json manifest; do
  [ ! -e "$folder/$name.$type" ] || echo "pod $name"
done; done; done
`

export type HostIdentity = Pick<HostFacts, 'bootId' | 'osId' | 'systemUuid' | 'servers'>

/** Reads the output of `IDENTITY`. */
export function identityIn(output: string, { units }: HostState): HostIdentity {
  const ids = [...output.matchAll(/^id (bootId|osId|systemUuid) (\S+)$/gm)].map(([, name, value]) => [name, value])
  const lines = output.split('\n')
  const howRuns = (name: string): 'withNode' | 'service' | undefined =>
    lines.includes(`pod ${name}`) ? 'withNode' : units.get(name)?.isRunning ? 'service' : undefined
  const [etcd, apiServer] = [howRuns('etcd'), howRuns('kube-apiserver')]
  return { ...Object.fromEntries(ids), servers: { ...(etcd && { etcd }), ...(apiServer && { apiServer }) } }
}

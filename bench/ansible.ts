import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { pythonPackage, run } from '../scripts/cache.mjs'
import { changedDefaults } from './changed-defaults.ts'
import type { HostCluster } from './host-cluster.ts'

const ANSIBLE = '2.22.1'

/** Runs `ansible-playbook` on the hosts, which form the group `nodes`. Returns the duration in seconds. */
export async function play({ hosts, bed }: HostCluster, plays: readonly object[]): Promise<number> {
  const path = (name: string): string => join(hosts.folder, name)
  const nodes = { hosts: Object.fromEntries(hosts.hosts.map(({ name, address }) => [name, { ansible_host: address }])) }
  const vars = {
    ansible_user: 'root',
    ansible_python_interpreter: '/usr/bin/python3',
    kubectl: `${bed.kube.access.kubectl} --kubeconfig ${await bed.kube.kubeconfigFile()} --cache-dir ${path('kube')}`,
  }
  await writeFile(path('hosts.yml'), stringify({ all: { vars, children: { nodes } } }))
  await writeFile(path('playbook.yml'), stringify(plays, { aliasDuplicateObjects: false }))
  // These settings make Ansible faster, for a fair comparison. Like noderoll, it reads no SSH configuration.
  const defaults = changedDefaults('Ansible', ['forks = 20', 'gathering = explicit'])
  const connection = changedDefaults("Ansible's SSH", ['pipelining = true', 'transfer_method = piped'])
  const configuration = `[defaults]
${defaults.join('\n')}
[ssh_connection]
${connection.join('\n')}
control_path_dir = ${path('sockets')}
ssh_args = -F /dev/null -o ControlMaster=auto -o ControlPersist=60s -o IdentityAgent=none -i ${hosts.keyFile} -o UserKnownHostsFile=${hosts.knownHostsFile}
`
  await writeFile(path('ansible.cfg'), configuration)
  const env = { ...(await pythonPackage('ansible-core', ANSIBLE, console.error)), ANSIBLE_CONFIG: path('ansible.cfg') }
  const args = ['-W', 'ignore', '-m', 'ansible', 'playbook', '-i', path('hosts.yml'), path('playbook.yml')]
  const startedAt = performance.now()
  await run('python3', args, { env })
  return (performance.now() - startedAt) / 1000
}

/** Returns a task that runs kubectl on this machine. */
export function kubectl(args: string): object {
  return { command: `{{ kubectl }} ${args}`, delegate_to: 'localhost' }
}

/** Returns the tasks that drain the node of a host, change the host, wait for Ready, and uncordon the node. */
export function whileDrained(change: readonly object[]): object[] {
  return [
    kubectl('drain {{ inventory_hostname }} --ignore-daemonsets --delete-emptydir-data'),
    ...change,
    kubectl('wait --for=condition=Ready node/{{ inventory_hostname }} --timeout=5m'),
    kubectl('uncordon {{ inventory_hostname }}'),
  ]
}

import { startRepository } from '../test/support/ssh/start-repository.ts'
import { kubectl, play, whileDrained } from './ansible.ts'
import { figure } from './figure.ts'
import { HostCluster } from './host-cluster.ts'
import { nodeCount, sized, waitsOfSize } from './size.ts'

// Installs updates with apt and reboots, one worker at a time. Compares the recipe `patch` with `ansible-playbook`.
const WORKERS = nodeCount({ full: 4, tiny: 2 })
const PACKAGES = Array.from({ length: sized({ full: 10, tiny: 1 }) }, (_, index) => `example-${index}`)

const cluster = await HostCluster.start(WORKERS)
const { hosts } = cluster.hosts
const repository = await startRepository(cluster.hosts, 'apt')

function publish(version: string): Promise<void> {
  return repository.publish(PACKAGES.map((name) => ({ name, version, after: 'touch /run/reboot-required' })))
}

/** Like the recipe, the playbook first downloads the updates on all hosts in parallel. */
const PLAYBOOK = [
  { hosts: 'nodes', tasks: [{ shell: 'apt-get -q update && apt-get -q -y --download-only upgrade' }] },
  {
    hosts: 'nodes',
    serial: 1,
    tasks: whileDrained([
      { command: 'apt-get -q -y upgrade', environment: { DEBIAN_FRONTEND: 'noninteractive' } },
      { stat: { path: '/run/reboot-required' }, register: 'request' },
      {
        reboot: { reboot_command: 'systemctl reboot' },
        when: 'request.stat.exists',
      },
      // A Node stays Ready during a short reboot, so only its boot id shows that the kubelet is back.
      { command: 'cat /proc/sys/kernel/random/boot_id', register: 'boot' },
      kubectl('wait --for=jsonpath={.status.nodeInfo.bootID}={{ boot.stdout }} node/{{ inventory_hostname }}'),
    ]),
  },
]

async function measure(name: string, version: string, tool: () => Promise<number>): Promise<number> {
  await publish(version)
  const boots = hosts.map((host) => host.boots)
  const { seconds, outOfServiceSeconds } = await cluster.measure(tool)
  const wanted = PACKAGES.map((one) => `${one}=${version}`).join(' ')
  for (const [index, host] of hosts.entries())
    if ((await repository.installedOn(host)) !== wanted || host.boots - 1 !== boots[index])
      throw new Error(`${name} did not update ${host.name} and reboot it once`)
  figure('patch', `${name}_seconds`, seconds, 's')
  figure('patch', `${name}_out_of_service_seconds`, outOfServiceSeconds, 's')
  return seconds
}

await publish('1')
await Promise.all(hosts.map((host) => repository.installOn(host, PACKAGES)))
const noderoll = await measure('noderoll', '2', () => cluster.roll({ task: 'patch', ...waitsOfSize() }))
const ansible = await measure('ansible', '3', () => play(cluster, PLAYBOOK))
figure('patch', 'speedup', ansible / noderoll, 'ratio')

await repository.close()
await cluster.close()

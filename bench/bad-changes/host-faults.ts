import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { BIN, CONTAINERD_CONFIG, daemon, runAtBoot } from '../../test/support/cluster/host-setup.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'

const UNITS = '/etc/systemd/system'

export function giveKubeletUnknownFlag(host: SimulatedHost): Promise<string> {
  return host.run(`sed -i 's/--node-ip/--network-plugin=cni &/' ${UNITS}/kubelet.service && systemctl daemon-reload`)
}

export function misplaceCniPlugins(host: SimulatedHost): Promise<string> {
  return host.run(`sed -i 's|/usr/lib/cni|/opt/cni/bin|' ${CONTAINERD_CONFIG}`)
}

/** The firewall drops traffic from other hosts to pods. The probes of the kubelet still arrive. */
export function addFirewall(host: SimulatedHost): Promise<void> {
  return runAtBoot(host, 'firewall', ['iptables -t mangle -I FORWARD -i eth0 -j DROP'])
}

/** Docker sets this policy when it starts. */
export function dropForwardedPackets(host: SimulatedHost): Promise<void> {
  return runAtBoot(host, 'firewall', ['iptables -P FORWARD DROP'])
}

/** Starts the service that workloads with `withoutHostService` need. */
export async function startHostService({ nodes, programs }: RealCluster): Promise<void> {
  for (const host of nodes) {
    await host.write(`${BIN}/app`, await readFile(join(programs.image, 'app')), 0o755)
    await host.write(`${UNITS}/host-service.service`, daemon('app serve 0s', 'routes', 'KillSignal=SIGKILL'))
    await host.run('systemctl enable --now host-service')
  }
}

/** After the next boot, the service runs, but serves nothing. So only its pods show the fault, and not systemd. */
export function muteHostService(host: SimulatedHost): Promise<string> {
  return host.run(`sed -i 's|^ExecStart=.*|ExecStart=/bin/sleep infinity|' ${UNITS}/host-service.service`)
}

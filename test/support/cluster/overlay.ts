import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { POD_RANGE, podRangeOf, runAtBoot } from './host-setup.ts'
import type { RealCluster } from './real-cluster.ts'

const PORT = 8472
const FIREWALL_RULE = `INPUT -p udp --dport ${PORT} -j DROP`

const tunnelAddressOf = (host: SimulatedHost): string => podRangeOf(host).replace('/24', '')
const tunnelMacOf = ({ address }: SimulatedHost): string =>
  `02:00:00:00:00:${Number(address.split('.')[3]).toString(16)}`

/** Sends the traffic of pods through VXLAN, with static peers and masquerading, as flannel does. */
export async function addOverlay({ hosts: { hosts } }: RealCluster): Promise<void> {
  for (const host of hosts) {
    const vxlan = `vxlan id 1 local ${host.address} dev eth0 dstport ${PORT} nolearning`
    const commands = [
      `ip link add overlay address ${tunnelMacOf(host)} up type ${vxlan}`,
      `ip address add ${tunnelAddressOf(host)}/32 dev overlay`,
      ...hosts.filter((peer) => peer !== host).flatMap(routeTo),
      `iptables -t nat -A POSTROUTING -s ${POD_RANGE} ! -d ${POD_RANGE} -j MASQUERADE`,
      // The network below an overlay does not carry the addresses of pods.
      `iptables -t mangle -A PREROUTING -i eth0 -s ${POD_RANGE} -j DROP`,
    ]
    await runAtBoot(host, 'overlay', commands)
    await host.run(commands.join(' && '))
  }
}

function routeTo(peer: SimulatedHost): string[] {
  return [
    `ip neighbour add ${tunnelAddressOf(peer)} lladdr ${tunnelMacOf(peer)} dev overlay`,
    `bridge fdb add ${tunnelMacOf(peer)} dev overlay dst ${peer.address}`,
    `ip route replace ${podRangeOf(peer)} via ${tunnelAddressOf(peer)} dev overlay onlink`,
  ]
}

/** Begins with the next boot. The Node and its pods stay Ready, because the kubelet needs no overlay. */
export function blockOverlay(host: SimulatedHost): Promise<void> {
  return runAtBoot(host, 'firewall', [`iptables -I ${FIREWALL_RULE}`])
}

/** Begins with the next boot. The network below the overlay then loses each large packet, and tells no sender. */
export function dropLargePackets(host: SimulatedHost): Promise<void> {
  return runAtBoot(host, 'firewall', [`iptables -I ${FIREWALL_RULE} -m length --length 1300:65535`])
}

/** Opens the firewall now, and for each later boot. */
export async function unblockOverlay(host: SimulatedHost): Promise<void> {
  await runAtBoot(host, 'firewall', [])
  await host.run(`if iptables -C ${FIREWALL_RULE}; then iptables -D ${FIREWALL_RULE}; fi`)
}

import { StandInHosts } from '../test/support/ssh/stand-in-hosts.js'
import { BenchBed } from './bed.js'
import { figure } from './figure.js'
import { sized } from './size.js'
import { peakSshMegabytes } from './ssh-memory.js'

// Counts the SSH commands and logins of a patch of stand-in hosts. Measures the memory with real connections.
const [FEW, MANY] = sized<[number, number]>({ full: [12, 300], tiny: [2, 3] })

async function count(workers: number): Promise<void> {
  const fleet = new StandInHosts(workers)
  const { hosts, machines } = fleet
  const bed = await BenchBed.open('embedded')
  const cluster = await bed.startCluster({ workers, kubelets: { leaseRenewMs: 20_000 } })
  try {
    await cluster.kubelets.runOn(hosts)
    await bed.roll(
      await bed.specOf({ machines, task: 'patch', slowStart: true, overrideMaxUnavailable: '10%' }),
      'hosts',
    )
  } finally {
    await cluster.close()
    await bed.close()
    fleet.close()
  }
  const wrong = hosts.find(({ patches, reboots }) => patches !== 1 || reboots !== 1)
  if (wrong) throw new Error(`noderoll did not update ${wrong.name} and reboot it once`)
  figure('hosts', `commands_per_node_${workers}`, hosts.flatMap((host) => host.commands).length / workers, 'commands')
  figure('hosts', `logins_per_node_${workers}`, hosts.reduce((sum, host) => sum + host.logins, 0) / workers, 'logins')
}

await count(FEW)
await count(MANY)
figure('hosts', `ssh_peak_mb_${MANY}`, await peakSshMegabytes(MANY), 'MB')

import { type Finding, refusal, warning, withRemedies } from '../findings/finding.ts'
import { type Member, nameOf } from '../model/member.ts'
import { skip } from '../remedies/for-nodes.ts'

/** For the machine on which all workers run, outside a pod. An SSH host comes back by itself, and a VM does not. */
export function ownMachineFinding(own: Member, namedNodes: readonly string[] = []): Finding {
  const name = nameOf(own)
  if (own.machine.host) {
    const reason = `noderoll runs on ${name}. If this host reboots, its node stays cordoned until you start noderoll again`
    return warning('runsOnOwnHost', name, reason, 'Run noderoll on a computer outside the cluster')
  }
  const reason = `noderoll runs on ${name}, and could not continue after it has stopped this machine`
  const isNamed = namedNodes.includes(name) || namedNodes.includes(own.machine.name)
  return withRemedies(refusal('stopsOwnMachine', name, reason), [
    { kind: 'repair', text: 'run noderoll on a computer outside the cluster' },
    ...(isNamed ? [] : [skip([name])]),
  ])
}

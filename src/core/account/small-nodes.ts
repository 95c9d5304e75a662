import { attention, type Finding, warning, withRemedies } from '../findings/finding.ts'
import { isOutOfDate, type Member, nameOf } from '../model/member.ts'
import { hasHalfOfCpus, isMuchSmaller, saySize } from '../offer/reported-size.ts'
import { sayNames } from '../text/lists.ts'

/** Keeps the command short. The next plan names the other nodes. */
const MOST_IN_COMMAND = 20

const SMALL = {
  level: warning,
  code: 'nodeSmallerThanMachine',
  cause:
    'The size may be pending or hot-plugged, or limited by a balloon or the kernel parameters mem, maxcpus and nosmt',
  remedy: 'remove any such limit, then stop and start the machine',
}
const HALF: typeof SMALL = {
  level: attention,
  code: 'nodeHasHalfOfCpus',
  cause: 'noderoll assumes that hyperthreads are off',
  remedy: 'if the CPUs are pending or hot-plugged instead, stop and start the machine',
}

/** The provider's word is not enough: a kubelet misses a hot-plug, and a driver can report a pending size. */
export function hasSmallNodeAmong(members: readonly Member[]): (member: Member) => boolean {
  const kindOf = ({ pool, machine }: Member): string => `${pool} ${machine.offering} ${machine.cpu}`
  const withAllCpus = new Set(members.filter(({ node, machine }) => node?.cpu === machine.cpu).map(kindOf))
  return (member) => {
    const { node, machine } = member
    if (node === null || !isReporting(member)) return false
    const hasFewerCpusThanPeer = withAllCpus.has(kindOf(member)) && (node.cpu ?? Infinity) < (machine.cpu ?? 0)
    return hasFewerCpusThanPeer || isMuchSmaller(node, machine)
  }
}

/** Names the small nodes that this job has no reason to restart. */
export function smallNodeWarnings(members: readonly Member[], starter: 'run' | 'start'): Finding[] {
  const isSmall = hasSmallNodeAmong(members)
  const staying = members.filter((one) => isReporting(one) && !isOutOfDate(one) && one.whySkipped === undefined)
  const halved = staying.filter((one) => one.node && hasHalfOfCpus(one.node, one.machine) && !isSmall(one))
  return [...findingsFor(staying.filter(isSmall), SMALL, starter), ...findingsFor(halved, HALF, starter)]
}

function isReporting({ node, machine }: Member): boolean {
  return node?.ready === 'ready' && machine.power === 'running'
}

function findingsFor(
  small: readonly Member[],
  { level, code, cause, remedy }: typeof SMALL,
  starter: string,
): Finding[] {
  const [first] = small
  if (!first?.node) return []
  const names = small.map(nameOf)
  const nodes = names.slice(0, MOST_IN_COMMAND)
  const others = names.length > 1 ? ` Also smaller: ${sayNames(names.slice(1))}.` : ''
  const reason = `node ${nameOf(first)} reports only ${saySize(first.node)}, but its machine has ${saySize(first.machine)}.${others} ${cause}`
  return [
    withRemedies(level(code, sayNames(names), reason), [
      {
        kind: 'repair',
        text: remedy,
        command: ['noderoll', starter, '--file', 'SPEC', '--reboot', ...nodes.flatMap((name) => ['--node', name])],
        workflow: { type: 'clusterRollout', fields: { job: { reboot: true, nodes, rollout: true } } },
      },
    ]),
  ]
}

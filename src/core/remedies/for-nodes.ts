import { type OnlyWorking, onlyWorkingIn } from '../choice/last-working.ts'
import type { Remedy } from '../findings/remedy.ts'
import { EXCLUDE_KEY } from '../goals/selection.ts'
import { isSilentWorker } from '../hosts/silent-worker.ts'
import type { Batch } from '../model/batch.ts'
import { isMarked } from '../model/marks.ts'
import { isOutOfDate, type Member, nameOf, takesApplications } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { isUnavailable } from '../pools/budget.ts'
import { bounded, sayNames } from '../text/lists.ts'
import { inShell } from '../text/shell-word.ts'

/** Returns the ways out if other nodes keep this batch from beginning. */
export function preflightRemedies(batch: Batch, members: readonly Member[]): Remedy[] {
  const voters = members.filter((one) => takesApplications(one) && one.stopsEtcd)
  const away = voters.filter((one) => isUnavailable(one) && !batch.nodes.some(({ node }) => node === nameOf(one)))
  if (batch.type !== 'worker' && away.length > 0) return remediesForVoters(batch, voters, away)
  const [only] = onlyWorkingIn(batch, members)
  if (only !== undefined) return remediesForLast(only)
  // To skip a node that the change has broken would only hide the failure.
  const dead = bounded(
    members
      .filter((one) => takesApplications(one) && one.reach === undefined && one.whySkipped === undefined)
      .filter((member) => member.node?.ready !== 'ready' || isSilentWorker(member))
      .flatMap(({ node }) => (node === null || isMarked(node.marks) ? [] : node.name)),
  )
  if (dead.length === 0) return []
  return [
    {
      kind: 'repair',
      text: `repair ${sayNames(dead)}. If a machine is lost, save its data, and remove first the machine and then its Node (kubectl delete node)`,
    },
    skip(dead),
    {
      kind: 'skip',
      text: `leave ${sayNames(dead)} out of all rollouts`,
      command: ['kubectl', 'annotate', 'node', ...dead, `${EXCLUDE_KEY}=true`, '--overwrite'],
    },
  ]
}

/** A skipped etcd member is still down, so only a skip of all of them lets the other worker nodes go on. */
function remediesForVoters({ pool }: Batch, voters: readonly Member[], away: readonly Member[]): Remedy[] {
  const maySkip = voters.some((one) => one.pool === pool) && away.every(({ reach }) => reach === undefined)
  return [
    { kind: 'repair', text: `return ${sayNames(away.map(nameOf))} to service, because etcd runs there` },
    ...(maySkip ? [skip(voters.map(nameOf))] : []),
  ]
}

export function remediesForLast({ member, others }: OnlyWorking): Remedy[] {
  const names = sayNames(others.map(nameOf))
  const repair: Remedy = {
    kind: 'repair',
    text: `return another node to service (${names}), or add a node to the pool`,
  }
  const failed = others
    .filter(({ node }) => node?.marks.failure)
    .map(nameOf)
    .slice(0, 1)
  const retry = failed.map(
    (name): Remedy => ({
      kind: 'retry',
      text: `try ${name} again after its repair, with --node ${inShell(name)}`,
      spec: { nodes: [name] },
    }),
  )
  // Only a node of the same pool can go first.
  const down = others.filter(
    (one) =>
      one.pool === member.pool && one.node?.ready !== 'ready' && one.whySkipped === undefined && isOutOfDate(one),
  )
  const tolerateUnready = down.length
  const first: Remedy = {
    kind: 'retry',
    text: `set preflight.tolerateUnready to ${tolerateUnready}, so that the change can repair ${sayNames(down.map(nameOf))} first`,
    spec: { preflight: { tolerateUnready } },
    risk: 'more nodes are down at once',
  }
  if (tolerateUnready > 0) retry.push(first)
  return [repair, ...uncordon(others.flatMap(({ node }) => node ?? [])), ...retry, skip([nameOf(member)])]
}

/** Returns a remedy for the Ready nodes that another client has cordoned, if there are some. */
export function uncordon(nodes: readonly NodeRecord[]): Remedy[] {
  const names = nodes
    .filter(
      ({ ready, unschedulable, marks, noticeMark }) =>
        ready === 'ready' && unschedulable && !isMarked(marks) && !noticeMark,
    )
    .map(({ name }) => name)
  if (names.length === 0) return []
  return [
    { kind: 'repair', text: `let ${sayNames(names)} take pods`, command: ['kubectl', 'uncordon', ...bounded(names)] },
  ]
}

export function skip(names: readonly string[]): Remedy {
  return {
    kind: 'skip',
    text: `start it with --skip-node ${names.map(inShell).join(',')} (skipNodes)`,
    spec: { skipNodes: names },
  }
}

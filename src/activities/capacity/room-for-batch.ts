import { type Resize, shrinks } from '../../core/capacity/resize.ts'
import { blockingShortage, type Shortage } from '../../core/capacity/shortage.ts'
import { asReturned } from '../../core/drain/ties.ts'
import { type Batch, isDrained, type RunningNode } from '../../core/model/batch.ts'
import type { Change } from '../../core/model/change.ts'
import { isMarked } from '../../core/model/marks.ts'
import type { ClusterNodes, Member } from '../../core/model/member.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { isCreatedSince } from '../../core/workloads/pod-health.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'
import { withPauses } from '../run/with-pauses.ts'
import { readResizes } from './read-resizes.ts'

/** Returns why the pods would lack room after this batch and the nodes in progress have shrunk, or null. */
export async function shortageAfter(
  step: Step,
  spec: RolloutSpec,
  { members, outsiders, changes }: ClusterNodes & { readonly changes: readonly Change[] },
  batch: Batch,
  running: readonly RunningNode[] = [],
): Promise<Shortage | null> {
  const policy = workloadPolicy(spec)
  if (spec.job?.undo || policy.recovery === 'ignore') return null
  const membersOf = (jobs: readonly Pick<RunningNode, 'machineId'>[]): Member[] =>
    members.filter(({ machine }) => jobs.some(({ machineId }) => machineId === machine.id))
  // The pods of a node that is down do not run anyway, and its change may be the repair.
  const chosen = membersOf(batch.nodes.filter(isDrained)).filter(({ node }) => node?.ready === 'ready')
  if (!(await readResizes(step, chosen)).some(shrinks)) return null

  const begun = [...chosen, ...membersOf(running.filter(({ isQueued }) => !isQueued))]
  const withSpare = new Set([...batch.nodes, ...running].flatMap(({ node, surge }) => (surge ? node : [])))
  const resizes = [...(await readResizes(step, begun)), ...begun.flatMap(unreportedResize)].map(
    (one): Resize => ({ ...one, hasSpare: withSpare.has(one.node.name) }),
  )
  const nodes = members.flatMap((one) => (one.node && begun.includes(one) ? asReturned(one.node) : (one.node ?? [])))
  // A pod that was Pending before the change has not lost its node to a drain.
  const sinceMs = Math.min(...changes.map(({ since }) => Date.parse(since)))
  const pods = (await step.connections.cluster.allPods('recent', step.attempt.signal))
    .all()
    .filter((pod) => pod.nodeName !== null || isCreatedSince(pod, sinceMs, Date.now()))
  const facts = { nodes: [...nodes, ...outsiders], pods: await volumeReader(step).addTo(pods), policy }
  return withPauses(step.attempt, blockingShortage(facts, resizes))
}

/** The machine of a node in progress can have a size that its Node does not show yet. */
function unreportedResize(member: Member): Resize[] {
  const { pool, node, machine } = member
  const isDue = member.need.differences.some(({ kind }) => kind === 'offerings')
  return node && isMarked(node.marks) && !isDue ? [{ pool, node, from: machine, to: machine, fallbacks: [] }] : []
}

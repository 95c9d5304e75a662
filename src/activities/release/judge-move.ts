import { rolesOf } from '../../core/cluster/drain-roles.ts'
import { doubtsAfterMove, unseenJobs } from '../../core/forecast/move-doubts.ts'
import { sayUnasked } from '../../core/forecast/old-nodes.ts'
import type { Aftermath } from '../../core/model/applications.ts'
import type { Change } from '../../core/model/change.ts'
import type { DrainAccount, StoredDrain } from '../../core/model/node-drain.ts'
import type { DrainPolicy, WorkloadPolicy } from '../../core/model/spec.ts'
import { bounded } from '../../core/text/lists.ts'
import { belongsToNode } from '../../core/workloads/room.ts'
import { byWorkload, DEFAULT_POLICY } from '../../core/workloads/workload.ts'
import { withReceivers } from '../cluster/drain-facts.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import { readMove } from '../plan/read-move.ts'
import type { Step } from '../run/define-step.ts'
import { faultsSoFar } from '../steering/note-crashes.ts'
import { testLateNodes } from '../test-pod/test-new-nodes.ts'
import { withEarlierFailures } from './failed-jobs.ts'

type Judged = Pick<DrainAccount, 'watched' | 'doubts' | 'ignored' | 'unseenJobs' | 'untested'> &
  Pick<StoredDrain, 'failedJobs'>

/** Decides whether the old nodes of a finished move can go. */
export async function judgeMove(
  step: Step,
  facts: ClusterFacts,
  { drain: stored = {}, workloads, since }: Change,
  policies: { readonly workloads?: WorkloadPolicy; readonly drain?: DrainPolicy } | undefined,
  { others }: Aftermath = {},
): Promise<Judged> {
  const sinceMs = Date.parse(since)
  const move = await readMove(step, facts, stored, policies?.workloads ?? DEFAULT_POLICY, policies?.drain)
  const seen = { ...stored, ...faultsSoFar(stored, facts, move) }
  const drain = { ...seen, ...(await withEarlierFailures(step, seen, facts.record.value)) }
  const end = { drain, moved: workloads.map(({ id }) => id), seconds: (Date.now() - sinceMs) / 1000 }
  const { doubts, ignored } = doubtsAfterMove(move, end)
  const { faults, whyUntested, gap, skipped } = await testLateNodes(
    step,
    rolesOf((await withReceivers(step, facts)).members),
    drain,
  )
  const unchecked = [
    ...(whyUntested ? [`the network of the new nodes was ${whyUntested}`] : []),
    ...(others === undefined ? ['noderoll could not check what is down'] : []),
  ]
  const untested = [
    ...(gap ? [`the network of the new nodes was ${gap}`] : []),
    ...(skipped ? [`no test pod has run on ${skipped}, for lack of a free slot or of Linux`] : []),
    ...sayUnasked(move),
  ]
  const unseen = bounded(unseenJobs(move, drain))
  const onNew = move.targets.flatMap(({ name }) => move.pods.on(name)).filter((pod) => !belongsToNode(pod))
  return {
    failedJobs: drain.failedJobs,
    watched: { workloads: byWorkload(onNew).size, seconds: drain.soakSeconds ?? 0 },
    doubts: bounded([
      ...doubts,
      ...faults.map((why) => ({ code: 'newNodeUnhealthy', why })),
      ...unchecked.map((why) => ({ code: 'unchecked', why })),
    ]),
    ...(ignored && { ignored }),
    ...(unseen.length > 0 && { unseenJobs: unseen }),
    ...(untested.length > 0 && { untested }),
  }
}

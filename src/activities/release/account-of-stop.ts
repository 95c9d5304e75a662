import type { Concluded, ReleaseInput } from '../../api/activities.ts'
import { changedNodesOf } from '../../core/change/changed-nodes.ts'
import { sayDown } from '../../core/change/verdict.ts'
import { type Change, failureIdOf, union } from '../../core/model/change.ts'
import type { LastStop } from '../../core/model/last-stop.ts'
import type { PooledMachine } from '../../core/model/member.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import { hasHarm } from '../../core/outages/application-lines.ts'
import { outagesOf, withAccidents, withNews, withNotedOutages } from '../../core/outages/outage-sums.ts'
import { bounded } from '../../core/text/lists.ts'

/** Joins what the workflow knows of its failure with what the final cleanup has found. A harmless cancel has no account. */
export function accountOfStop(
  input: ReleaseInput,
  { changes = [] }: ClusterRecord,
  worked: readonly Change[],
  members: readonly PooledMachine[],
  { outages: news, aftermath = {}, unexcused = [] }: Pick<Concluded, 'outages' | 'aftermath' | 'unexcused'>,
): LastStop | undefined {
  const { rollout, stop = deniedStop(input, unexcused) } = input
  if (stop === undefined) return undefined
  const { failed, remedies, outages, aim } = stop
  const earlier = news && outages && { ...news, isPartial: outages.isPartial === true, workloads: outages.workloads }
  const sums = news && withAccidents(withNews(earlier, news, []), aftermath, true)
  const own = changes.filter(({ failure }) => failure?.id === failureIdOf(rollout))
  const changedNodes = changedNodesOf(own, members)
  const applications = sums && { outages: outagesOf(sums), ...aftermath }
  const hasFailed = failed.length > 0 || worked.some(({ failure }) => failure !== null)
  if (!hasFailed && !hasHarm(applications)) return undefined
  return {
    at: new Date().toISOString(),
    failed,
    changes: bounded(worked.map(({ pool, kind }) => ({ pool, kind }))),
    ...(aim && { aim }),
    ...(applications && { applications }),
    ...(changedNodes.length > 0 && { changedNodes }),
    ...(remedies?.length && { remedies }),
  }
}

/** The workflow has seen no failure if only the verdict has found one. */
function deniedStop({ target }: ReleaseInput, unexcused: readonly string[]): ReleaseInput['stop'] {
  const [reason] = sayDown(unexcused)
  if (reason === undefined) return undefined
  return { failed: [{ node: target.cluster, type: 'WorkloadsUnhealthy', reason }] }
}

/** Notes the outages of this rollout in its changes, for the account of a later attempt. */
export function withOutages(
  record: ClusterRecord,
  { applications }: ReleaseInput,
  { outages: news, aftermath }: Pick<Concluded, 'outages' | 'aftermath'>,
  holder: string,
): ClusterRecord {
  const own = union(
    aftermath?.down ?? [],
    applications?.wereDown ?? [],
    news?.workloads.map(({ workload }) => workload) ?? [],
  )
  return withNotedOutages(record, own, holder)
}

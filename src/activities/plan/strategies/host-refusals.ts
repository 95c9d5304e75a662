import { byCause } from '../../../core/findings/by-cause.ts'
import { type Finding, refusal } from '../../../core/findings/finding.ts'
import { saidOnce } from '../../../core/findings/said-once.ts'
import { goalOf } from '../../../core/goals/table.ts'
import { unknownHosts } from '../../../core/hosts/host-problems.ts'
import { noJobRefusals } from '../../../core/hosts/no-job.ts'
import { clusterVersions } from '../../../core/strategies/services/cluster-versions.ts'
import { skewProblems } from '../../../core/strategies/services/version-skew.ts'
import type { CheckInput } from '../check-input.ts'

/** Refuses hosts that noderoll cannot read, a release with mistakes, and versions that Kubernetes or etcd do not support together. */
export async function hostRefusals({ step: { connections, attempt }, spec, facts }: CheckInput): Promise<Finding[]> {
  const { machines } = facts
  const problems = machines.flatMap(({ name, host }) => (host?.refusal ? [{ machine: name, why: host.refusal }] : []))
  if (
    spec.rollout &&
    goalOf(spec).installsRelease &&
    machines.some(({ host }) => host?.versions.some(({ wanted }) => wanted !== null))
  ) {
    const apiVersion = await connections.cluster.serverVersion(attempt.signal)
    problems.push(...skewProblems(clusterVersions(facts, spec.only, apiVersion)))
  }
  const unknown = spec.job?.hasBegun ? [] : unknownHosts(facts, goalOf(spec).installsRelease, spec)
  const refused = byCause(problems.map(({ machine, why }) => ({ name: machine, reason: why, remedy: null })))
  return [
    ...noJobRefusals(machines, spec),
    ...saidOnce('hostUnknown', unknown),
    ...refused.map(({ names, reason }) => refusal('hostRefused', names, `${reason} (${names})`)),
  ]
}

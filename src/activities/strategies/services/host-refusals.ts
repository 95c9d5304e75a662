import { goalOf } from '../../../core/goals/table.js'
import { unknownHosts } from '../../../core/hosts/host-problems.js'
import { sayNames } from '../../../core/progress.js'
import { saidOnce } from '../../../core/said-once.js'
import type { RolloutSpec } from '../../../core/spec.js'
import { clusterVersions } from '../../../core/strategies/services/cluster-versions.js'
import { skewProblems } from '../../../core/strategies/services/version-skew.js'
import type { ClusterFacts } from '../../cluster/facts.js'
import type { Step } from '../../run/define-step.js'

/** Refuses hosts that noderoll cannot read, a release with mistakes, and versions that Kubernetes or etcd do not support together. */
export async function hostRefusals(
  { connections, attempt }: Step,
  spec: RolloutSpec,
  facts: ClusterFacts,
): Promise<string[]> {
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
  const unknown = spec.job?.hasBegun ? [] : unknownHosts(facts, goalOf(spec).installsRelease)
  const said = [...new Set(problems.map(({ why }) => why))].map((why) => {
    const names = problems.filter((problem) => problem.why === why).map(({ machine }) => machine)
    return `${why} (${sayNames([...new Set(names)])})`
  })
  return [...saidOnce(unknown), ...said]
}

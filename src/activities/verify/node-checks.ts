import type { VerifyJob } from '../../api/verify-activities.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import { whyNoNewPods } from '../../core/groups/new-node.ts'
import { serverName } from '../../core/model/batch.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { hasSilentServer } from '../../core/monitoring/restart-waits.ts'
import { faultsOf, isDemanded, waysPastTaint } from '../../core/offer/faults.ts'
import { waysToLose } from '../../core/offer/losses.ts'
import { whyNotBack } from '../../core/safety/verify.ts'
import { rulesOf } from '../../core/strategies/rules.ts'
import { whyStillStuck } from '../../core/workloads/new-pods.ts'
import type { Step } from '../run/define-step.ts'
import { readHostLosses } from '../workloads/read-losses.ts'

/** False for a machine without a Node. noderoll then checks only the machine, its etcd member and API server. */
export function needsNode({ node }: VerifyJob): boolean {
  return node.node !== null || rulesOf(node).hasNode(node.type)
}

/** Checks a machine, its Node, and its etcd member and API server once (CKS-18). Returns what is wrong. */
export async function checkNode(
  step: Step,
  input: VerifyJob,
  machine: Machine | null,
  node: NodeRecord | null,
): Promise<{ readonly why: string[]; readonly remedies: Remedy[]; readonly isSilent: boolean }> {
  const [{ controlPlane }, { signal }] = [step.connections, step.attempt]
  const { node: job, baseline, limits, settings, peers } = input
  // The etcd member and the API server are named after the Node, or after the machine if there is no Node.
  const name = serverName({ ...job, node: job.node ?? node?.name ?? null })
  const [etcd, apiServer] = await Promise.all([
    job.etcdMember && controlPlane !== null ? controlPlane.members(signal) : null,
    job.type === 'control' && controlPlane !== null ? controlPlane.apiServer(name, signal) : null,
  ])
  const expected = {
    settings,
    strategy: job.strategy,
    needsNode: needsNode(input),
    name,
    before: baseline.before,
    bootId: baseline.expectNewBoot ? baseline.bootId : null,
    startupTaints: limits.startupTaints,
  }
  const why = whyNotBack(expected, { machine, node, etcd, apiServer })
  if (peers !== undefined) why.push(...whyNoNewPods(machine, node))
  const lost = why.length > 0 ? [] : await readHostLosses(step, machine, baseline.before?.host)
  const demanded = lost.filter((loss) => isDemanded(loss, limits))
  why.push(...demanded.map((loss) => loss.why))
  const ofTaints = node === null ? [] : faultsOf({ node, machine }, expected).flatMap(waysPastTaint)
  return { why, remedies: [...ofTaints, ...waysToLose(demanded)], isSilent: hasSilentServer(name, etcd, apiServer) }
}

/** A node that failed in an earlier rollout can be Ready, and still start no pod. */
export async function checkEarlierFailure(
  { connections: { cluster }, attempt: { signal }, holder }: Step,
  { node: { how } }: VerifyJob,
  { name, marks: { failure } }: NodeRecord,
): Promise<string[]> {
  if (how !== 'return' || failure === null || isSameRollout(failure.rollout, holder)) return []
  return whyStillStuck(await cluster.podsOn(name, signal))
}

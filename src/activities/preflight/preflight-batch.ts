import { degradedNodes } from '../../core/change/later-faults.ts'
import { onlyWorkingIn } from '../../core/choice/last-working.ts'
import { controlNodes } from '../../core/cluster/quorum.ts'
import { type Batch, serverName, takesDown } from '../../core/model/batch.ts'
import type { Change } from '../../core/model/change.ts'
import type { Health } from '../../core/model/etcd.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { preflightRemedies } from '../../core/remedies/for-nodes.ts'
import { holdups, type PreflightFacts } from '../../core/safety/preflight.ts'
import { rulesOf } from '../../core/strategies/rules.ts'
import { shortageAfter } from '../capacity/room-for-batch.ts'
import { readFacts } from '../cluster/facts.ts'
import { isHostBack } from '../cluster/host-reads.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { timeLimit, waitFor } from '../run/wait.ts'
import { runningChanges } from '../workloads/changed-facts.ts'
import { whyStaticPodsHold } from './crashing-static-pods.ts'
import { lockOutByBatch } from './lock-out.ts'
import { ownMachineInBatch } from './own-machine.ts'
import { providerAccepts } from './provider-refusals.ts'
import { whyPodsWouldStrand } from './stranded-pods.ts'

/** Waits until the batch's nodes may stop: all other nodes are Ready, and the etcd quorum is safe (CKS-12, CKS-13). */
export const preflightBatch = defineStep<'preflightBatch'>(
  { does: ({ change }) => `start the ${change} of`, refusedAs: 'PreflightFailed' },
  async ({ spec, batch, running }, step) => {
    // No machine stops in a drain, and a person may need it most while other nodes are down.
    if (hasNoMachines(spec.target)) return

    const { preflightSeconds, batchSeconds } = spec.limits
    const what = 'the cluster was not ready for this change'
    await waitFor<true>(step.attempt, {
      // Check at most once a second, because nodes change often and each check reads all machines.
      leastSeconds: 1,
      watch: (wake) => [step.connections.cluster.watchRecentNodes(wake)],
      partlyWatched: batch.type !== 'worker',
      limit:
        preflightSeconds <= batchSeconds
          ? timeLimit(preflightSeconds, 'preflight.timeout', 'PreflightFailed', what)
          : timeLimit(batchSeconds, 'batchTimeout', 'BatchTimedOut', what),
      look: async () => {
        const facts = await preflightFacts(step, spec, batch)
        const why = [
          ...onlyWorkingIn(batch, facts.members).map((one) => one.why),
          ...holdups(batch, facts, { ...spec, running }),
        ]
        // A repair and an undo must get past the damage that they remove.
        if (!spec.settles && !spec.job?.undo && !batch.recovery)
          why.push(...degradedNodes(facts.changes, facts.members), ...(await whyStaticPodsHold(step, spec, facts)))
        if (why.length > 0 && (await isHostBack(step, facts))) return { why, atOnce: true }
        if (why.length === 0) why.push(...(await whyPodsWouldStrand(step, spec, facts, batch)))
        const shortage = why.length === 0 && (await shortageAfter(step, spec, facts, batch, running))
        if (shortage) return { why: [shortage.why], remedies: shortage.remedies }
        const lockOut =
          why.length === 0 &&
          ((await ownMachineInBatch(step, spec, facts, batch)) ?? (await lockOutByBatch(step, spec, facts, batch)))
        if (lockOut) return { why: [lockOut.reason], remedies: lockOut.remedies ?? [] }
        if (why.length > 0) return { why, remedies: preflightRemedies(batch, facts.members) }
        // This check comes last, so that other waits cost no further requests to the provider.
        return providerAccepts(step, batch, facts.members)
      },
    })
  },
)

/** Reads the data for the checks before a batch, and before a control-plane or etcd machine stops. */
export async function preflightFacts(
  step: Step,
  spec: RolloutSpec,
  batch: Batch,
): Promise<PreflightFacts & { readonly changes: readonly Change[] }> {
  // Only the quorum checks need current data. Workers need no quorum check, so cached nodes are sufficient for them.
  const readNodes = batch.type === 'worker' ? 'recent' : 'now'
  // For a replacement, the check that counts is that of its cordon.
  const isListedAgain = batch.nodes.every((node) => takesDown(node) && rulesOf(node).countsExactly)
  const readHosts = batch.type === 'worker' ? 'withoutNode' : 'servers'
  const facts = await readFacts(step, spec.pools, readNodes, isListedAgain ? readNodes : 'now', readHosts)
  return { ...(await withQuorum(step, batch, facts)), changes: runningChanges(facts) }
}

/** If the batch contains control-plane or etcd nodes, also reads the health of etcd and of the other API servers. */
export async function withQuorum(
  { connections: { controlPlane, cluster }, attempt: { signal } }: Step,
  batch: Batch,
  { members, outsiders }: Pick<PreflightFacts, 'members' | 'outsiders'>,
): Promise<PreflightFacts> {
  if (batch.type === 'worker') return { members, outsiders, apiServers: {} }
  const leaving = new Set(batch.nodes.map(serverName))
  const others = controlNodes({ members, outsiders }).filter((name) => !leaving.has(name))
  const healthOf = async (name: string): Promise<[string, Health]> => {
    if (controlPlane === null) return [name, { kind: 'unknown', why: 'the spec has no section "etcd"' }]
    return [name, await controlPlane.apiServer(name, signal)]
  }
  const [etcd, etcdReady, health] = await Promise.all([
    controlPlane?.members(signal),
    cluster.etcdReady(signal),
    Promise.all(others.map(healthOf)),
  ])
  const access = { cannotAskEtcd: controlPlane === null, addressFields: controlPlane?.addressFields }
  return { members, outsiders, etcd, etcdReady, apiServers: Object.fromEntries(health), ...access }
}

import { addedMachines } from '../../../core/model/record.ts'
import { offerOfGroup } from '../../../core/offer/offer-of-group.ts'
import { offerOf } from '../../../core/offer/offer-of-node.ts'
import { givesUpTest } from '../../../core/offer/pod-checks.ts'
import { isInService } from '../../../core/strategies/replace/replace-pool.ts'
import { readFacts } from '../../cluster/facts.ts'
import { defineStep } from '../../run/define-step.ts'
import { updateRecord } from '../../run/update-record.ts'
import { testOldNodes } from '../../test-pod/first-test.ts'
import { readRunning } from '../../verify/read-running.ts'
import { WorkloadReader } from '../../workloads/workload-reader.ts'

/** noderoll reads the pods of this many old nodes. */
const SAMPLE = 5

/** Reads what the old nodes of a group offer. A new node has no baseline, so noderoll compares it with them. */
export const readPeers = defineStep<'readPeers', 'needsLease'>(
  { does: 'read the nodes beside', refusedAs: 'PreflightFailed' },
  async ({ spec, node: { group = '' } }, step) => {
    const { members, machines, record } = await readFacts(step, spec.pools, 'recent', 'recent')
    const added = addedMachines(record.value.groups, machines)
    const old = members.filter(
      ({ machine, reach }) => machine.group?.id === group && reach !== 'added' && !added.has(machine.id),
    )
    const stored = record.value.peers?.[group]
    const healthy = old.filter(isInService)
    if (healthy.length === 0 && stored !== undefined) return stored
    const inGroup = old.length > 0 ? old : members.filter(({ machine }) => machine.group?.id === group)
    const peered = (healthy.length > 0 ? healthy : inGroup).flatMap(({ node, machine }) =>
      node ? [{ node, machine }] : [],
    )
    const reader = new WorkloadReader(step)
    const sample = peered
      .slice(0, SAMPLE)
      .map(async ({ node, machine }) => offerOf(node, machine, await readRunning(reader, spec, node.name)))
    const shared = offerOfGroup(
      peered.map(({ node }) => node),
      await Promise.all(sample),
    )
    const { testPod } = spec.limits
    // A retry finds changed nodes among these, so it keeps the checks of the first attempt.
    const test = stored?.test?.passed.length
      ? stored.test
      : testPod &&
        (await testOldNodes(
          step,
          testPod,
          peered.map(({ node }) => node),
          spec.job?.undo !== undefined || givesUpTest(spec.limits.mayLose),
        ))
    const peers = { ...shared, ...(test && { test }) }
    // The next rollout may have to verify a new node when all old nodes are gone.
    await step.mustHoldLease()
    await updateRecord(step, (now) => ({ ...now, peers: { ...now.peers, [group]: peers } }))
    return peers
  },
)

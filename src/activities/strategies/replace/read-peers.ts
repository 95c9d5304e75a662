import { peersOf } from '../../../core/groups/new-node.js'
import { addedMachines } from '../../../core/record.js'
import { isInService } from '../../../core/strategies/replace/replace-pool.js'
import { readFacts } from '../../cluster/facts.js'
import { updateRecord } from '../../cluster/update-record.js'
import { defineStep } from '../../run/define-step.js'

/** noderoll reads the pods of this many old nodes. */
const SAMPLE = 5

/** Reads what the old nodes of a group have in common. A new node has no baseline, so noderoll compares it with them. */
export const readPeers = defineStep<'readPeers', 'needsLease'>(
  { does: 'read the nodes beside', refusedAs: 'PreflightFailed' },
  async ({ spec, node: { group = '' } }, step) => {
    const { members, machines, record } = await readFacts(step, spec.pools, 'recent')
    const added = addedMachines(record.value.groups, machines)
    const old = members.filter(
      ({ machine, reach }) => machine.group?.id === group && reach !== 'added' && !added.has(machine.id),
    )
    const stored = record.value.peers?.[group]
    if (old.length === 0 && stored !== undefined) return stored
    const healthy = old.filter(isInService)
    const inGroup = old.length > 0 ? old : members.filter(({ machine }) => machine.group?.id === group)
    const nodes = (healthy.length > 0 ? healthy : inGroup).flatMap(({ node }) => node ?? [])
    const pods = nodes.slice(0, SAMPLE).map(({ name }) => step.connections.cluster.podsOn(name, step.attempt.signal))
    const peers = peersOf(nodes, await Promise.all(pods))
    // The next rollout may have to verify a new node when all old nodes are gone.
    await step.mustHoldLease()
    await updateRecord(step, (now) => ({ ...now, peers: { ...now.peers, [group]: peers } }))
    return peers
  },
)

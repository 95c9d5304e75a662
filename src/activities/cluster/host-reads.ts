import type { NextBatch } from '../../core/choice/next-batch.ts'
import { goalOf } from '../../core/goals/table.ts'
import { type HostScope, keptReads } from '../../core/hosts/kept-reads.ts'
import { groupBy } from '../../core/model/group-by.ts'
import { parseHolder } from '../../core/model/holder.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { ClusterNodes } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { JobSpec } from '../../core/model/spec.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { HOSTS_AT_ONCE, type KeptReadsOf } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'

/** A provider of hosts waits for the Nodes and the ConfigMap, so that each read of a host is newer than its stamp. */
export function keptReadsOf(
  { holder, spec }: Step,
  scope: HostScope,
  reading: Promise<readonly [{ readonly value: ClusterRecord }, { readonly nodes: readonly NodeRecord[] }]>,
): KeptReadsOf {
  return async (inventory) => {
    const [{ value: record }, { nodes }] = await reading
    // The input of some steps does not name their rollout.
    const rollout = parseHolder(holder || (record.rollout ?? ''))?.firstRunId
    if (rollout === undefined) return null
    const shared = { rollout, nodes, changes: record.changes ?? [], skipNodes: spec?.job?.skipNodes ?? [] }
    return keptReads(shared, inventory, scope)
  }
}

/** For a step that must miss no work. The cluster shows the progress of a task or a reboot, but not the files on a host. */
export function scopeOfAllWork(spec: JobSpec): HostScope {
  return goalOf(spec).installsRelease ? 'all' : 'changed'
}

/** Reads the hosts on which a choice depends. False if one differs from the list. The next list then has the new read. */
export async function hostsConfirm(step: Step, cluster: ClusterNodes, next: NextBatch): Promise<boolean> {
  if (next.kind === 'wait') return !(await isHostBack(step, cluster))
  const chosen = new Set(next.kind === 'batch' ? next.batch.nodes.map(({ machineId }) => machineId) : [])
  const needsAll = next.kind === 'done' && scopeOfAllWork(step.spec ?? {}) === 'all'
  return !(await anyDiffers(step, cluster, ({ id }) => needsAll || chosen.has(id)))
}

/** Tries the hosts again that noderoll could not read. Call it only in a wait, because each try can take seconds. */
export function isHostBack(step: Step, cluster: ClusterNodes): Promise<boolean> {
  return anyDiffers(step, cluster, ({ power }) => power === 'unknown')
}

async function anyDiffers(
  { connections, attempt }: Step,
  { members }: ClusterNodes,
  isAsked: (machine: Machine) => boolean,
): Promise<boolean> {
  const asked = members.flatMap(({ machine, whySkipped }) =>
    machine.host && !whySkipped && isAsked(machine) ? machine : [],
  )
  const hosts = groupBy(asked, ({ name }) => name)
  const found = await inParallel([...hosts.values()], HOSTS_AT_ONCE, async (roles) => {
    // The roles of a host take turns, because sshd can limit the sessions of a connection.
    for (const listed of roles) {
      const now = await connections.machines.get(listed.id, attempt.signal)
      if (now?.power === 'unknown' && listed.power === 'unknown') return false
      if (JSON.stringify(now) !== JSON.stringify(listed)) return true
    }
    return false
  })
  return found.includes(true)
}

import { isMarked, NO_SETTINGS, nameOf, type PoolSpec } from '../model.js'
import { counted, sayNames } from '../progress.js'
import type { ClusterRecord } from '../record.js'
import { isIncluded, isRolled, type Job, type JobSpec } from '../spec.js'
import { type RebootFacts, rebootRefusals, rebootWarnings, withReboot } from './reboot.js'
import { differs, EXCLUDE_KEY, type PooledNodes, unknownNames, withLimit, withSelection } from './selection.js'
import { undoRefusals, undoWarnings, withUndo } from './undo.js'

export interface JobFacts extends PooledNodes, Pick<RebootFacts, 'signals'> {
  readonly record: { readonly value: ClusterRecord }
}

/** A reboot ignores the settings in the spec. An undo also ignores its selectors, and pools that are not stored. */
export function askedPools(pools: readonly PoolSpec[], job: Job, record: ClusterRecord): readonly PoolSpec[] {
  if (job.undo === undefined) return job.reboot ? pools.map((pool) => ({ ...pool, asked: NO_SETTINGS })) : pools
  const stored = pools.filter(({ name }) => record.pools[name] !== undefined)
  return stored.map((pool) => ({ ...pool, select: null, asked: NO_SETTINGS }))
}

export function withoutRemovedPools(record: ClusterRecord, { removePools = [] }: Job): ClusterRecord {
  return { ...record, poolOrder: record.poolOrder.filter((name) => !removePools.includes(name)) }
}

/** Shows the cluster as this job sees it. All later decisions then work as for a change of settings. */
export function withJob(facts: JobFacts, spec: JobSpec): PooledNodes {
  const { job = {} } = spec
  let cluster: PooledNodes = { pools: facts.pools, outsiders: facts.outsiders, members: withSelection(facts, job) }
  if (job.undo) cluster = withUndo(cluster, facts.record.value.lastChange)
  if (job.reboot) cluster = withReboot(cluster, spec, rebootFacts(facts))
  return { ...cluster, members: withLimit(cluster, spec) }
}

function rebootFacts({ record, signals }: JobFacts): RebootFacts {
  return { stored: record.value.reboot, signals }
}

/** Returns why this job cannot begin. `facts` contains the result of `withJob`. */
export function jobRefusals(facts: JobFacts, spec: JobSpec, holder: string): string[] {
  const { job } = spec
  if (job === undefined || job.hasBegun) return []
  return [
    ...(job.undo === 'own' ? [] : selectionRefusals(facts, job, spec.only)),
    ...(job.undo ? undoRefusals(job, facts, facts.record.value, holder) : []),
    ...(job.reboot ? rebootRefusals(facts, spec, rebootFacts(facts)) : []),
  ]
}

function* selectionRefusals(facts: JobFacts, job: Job, only: JobSpec['only']): Iterable<string> {
  const { members, outsiders } = facts
  const missing = unknownNames(job.nodes ?? [], facts)
  if (missing.length > 0)
    yield `nodes (--node): no pool contains ${sayNames(missing)}; correct the name, or the selector of its pool`
  // After a typo, noderoll would change the very node that the operator wants to protect.
  const unknown = unknownNames(job.skipNodes ?? [], facts).filter((name) => !outsiders.some((one) => one.name === name))
  if (unknown.length > 0)
    yield `skipNodes (--skip-node): the cluster has no node ${sayNames(unknown)}; correct or remove the name`
  const named = new Set(job.nodes)
  for (const member of members.filter((one) => named.has(nameOf(one)) || named.has(one.machine.name))) {
    const hasOtherRole = members.some((one) => one.machine.name === member.machine.name && isRolled(only, one.pool))
    const why = member.whySkipped ?? (hasOtherRole ? null : `its pool ${member.pool} is not in only (--pool)`)
    if (why !== null) yield `nodes (--node): contains ${nameOf(member)}, but ${why}; remove one of the two`
  }
  if (job.reboot && job.nodes === undefined && !members.some((member) => isIncluded(only, member)))
    yield `reboot: selects no node; add a pool, such as pools: {worker: {}}, or check skipNodes and ${EXCLUDE_KEY}`
  const unfinished = outsiders.filter(({ marks }) => isMarked(marks)).map(({ name }) => name)
  if (job.removePools && unfinished.length > 0)
    yield `removePools: no pool would contain ${sayNames(unfinished)}, which a rollout left unfinished; finish that rollout first`
}

/** Returns what this job leaves undone. */
export function* jobWarnings(facts: JobFacts, spec: JobSpec): Iterable<string> {
  const { job = {}, only } = spec
  const { members, pools, record } = facts
  const due = members.filter((member) => isRolled(only, member.pool) && differs(member, pools))
  const left = [...new Set(due.filter(({ isUnselected }) => isUnselected).map(nameOf))]
  if (left.length > 0)
    yield `this rollout leaves ${counted(left.length, 'node')} for a later rollout: ${sayNames(left)}`
  if ((job.nodes || job.reboot) && !due.some((member) => isIncluded(only, member)))
    yield `no selected node needs a ${job.reboot ? 'reboot' : 'change'}`
  if (job.undo && record.value.lastChange) yield* undoWarnings(facts, record.value.lastChange)
  if (job.reboot) yield* rebootWarnings(facts, spec, rebootFacts(facts))
  for (const name of job.removePools ?? [])
    if (record.value.pools[name] === undefined) yield `removePools: the cluster has no pool ${name}`
}

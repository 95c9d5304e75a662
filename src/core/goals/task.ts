import { otherChangeRefusals } from '../change/other-specs.ts'
import { type Finding, refusal, warning } from '../findings/finding.ts'
import { asWholeHosts } from '../hosts/whole-hosts.ts'
import { type Change, union } from '../model/change.ts'
import type { Difference } from '../model/difference.ts'
import { keyOf } from '../model/machine-key.ts'
import { isOutOfDate, type Member, nameOf, type PooledMachine } from '../model/member.ts'
import { NO_SETTINGS } from '../model/pool.ts'
import { isIncluded, type JobSpec } from '../model/spec.ts'
import { type TaskFacts, taskOf } from '../model/task.ts'
import { BEGUN, changeIdIn, DONE, DUE, isBegun, isOpen, progressOf, sourcesOfTask } from '../model/task-progress.ts'
import { poolWarnings } from '../pools/pool-scope.ts'
import { goneBackRefusals, goneBackWarnings } from '../tasks/gone-back.ts'
import { oldKernelsOf } from '../tasks/old-kernels.ts'
import { hostRefusals } from '../tasks/refusals.ts'
import { exclusionWarnings, taskRemarks } from '../tasks/remarks.ts'
import { isSuspect, roundOf, versionsOf } from '../tasks/round.ts'
import { isRebootUnsure } from '../tasks/unsure-reboot.ts'
import { otherVersions } from '../tasks/versions.ts'
import { sayNames } from '../text/lists.ts'
import type { Goal, GoalFacts } from './goal.ts'
import { poolsAfterJob } from './pools-to-store.ts'
import { EXCLUDE_KEY, leftOutWarnings, removalRefusals, selectionRefusals } from './selection.ts'

/** Runs a task on hosts. Their answers at the start decide who is due. After that, only the open change does. */
export const task: Goal = {
  isAskedBy: (job) => job.task !== undefined,
  kind: () => 'task',
  does: () => 'run a task on',
  appliesSpecSettings: false,
  carriesOtherPools: true,
  installsRelease: false,
  askedPools: (pools) => pools.map((pool) => ({ ...pool, asked: NO_SETTINGS })),
  assess: (facts, spec) => {
    const { members, outsiders, leads } = asWholeHosts(facts)
    const round = roundOf(facts, spec.job ?? {})
    const oldKernels = new Set(facts.pools.flatMap(({ name }) => oldKernelsOf(facts, round, name) ?? []))
    const withNeed = (member: PooledMachine): Member => {
      const change = round.find(({ pool }) => pool === member.pool)
      const due = leads(member.machine) ? dueOf(member, change, spec, facts.task) : null
      const behind: Difference[] = due === null ? [] : [{ kind: 'task', name: taskOf(spec).name, why: due.why }]
      // With an empty `oldBoot`, nothing on the machine proves the change.
      const wants = { ...NO_SETTINGS, anyModel: true as const, oldBoot: '' }
      const need = { strategy: 'task' as const, wants, behind, differences: behind, drains: true }
      const keepsKernel = oldKernels.has(keyOf(member.machine.id))
      return { ...member, need, ...(due?.goesFirst && { isBroken: true }), ...(keepsKernel && { keepsKernel }) }
    }
    const pools = facts.pools.map((pool) => ({ ...pool, settings: NO_SETTINGS }))
    return { pools, outsiders, members: members.map(withNeed) }
  },
  *refusals(facts, spec) {
    yield* selectionRefusals(facts, spec)
    if (spec.job?.nodes === undefined && !facts.members.some((member) => isIncluded(spec.only, member)))
      yield refusal(
        'noNodeSelected',
        'task',
        'task: selects no node',
        `check only (--pool), skipNodes and ${EXCLUDE_KEY}`,
      )
    yield* removalRefusals(facts, spec)
    yield* hostRefusals(facts, spec, taskOf(spec))
    yield* goneBackRefusals(facts, spec)
    yield* otherChangeRefusals(facts, 'task', spec)
  },
  *warnings(facts, spec) {
    for (const pool of spec.pools) yield* poolWarnings(facts, pool)
    yield* leftOutWarnings(facts, spec, null)
    yield* goneBackWarnings(facts, spec)
    yield* taskWarnings(facts, spec)
  },
  wanted: (facts, spec, { name }) => {
    const round = roundOf(facts, spec.job ?? {})
    const change = round.find(({ pool }) => pool === name)
    const id = changeIdIn(round, taskOf(spec)) || new Date(facts.nowMs).toISOString().replace(/\W/g, '')
    const due = facts.members.flatMap((member) => {
      const progress = member.pool === name ? progressAtStart(member, change, facts.task) : undefined
      return progress === undefined ? [] : [[keyOf(member.machine.id), progress] as const]
    })
    // What another task has left unproven must still pass its checks.
    const isUnproven = facts.changes.some((one) => one.kind === 'task' && one.pool === name && one.provenAt === null)
    return {
      settings: null,
      models: {},
      due: Object.fromEntries(due),
      versions: union(change?.versions ?? [], versionsOf(facts, name)),
      oldKernels: oldKernelsOf(facts, round, name),
      sources: sourcesOfTask(taskOf(spec), id),
      beginsAgain: change === undefined && !isUnproven,
    }
  },
  modelSettings: () => [],
  recordAtStart: poolsAfterJob,
}

/** Returns why a host gets the task, or null. */
function dueOf(
  member: PooledMachine,
  change: Change | undefined,
  spec: JobSpec,
  read: TaskFacts | undefined,
): { readonly why: string; readonly goesFirst?: boolean } | null {
  const { reboot, kubernetesVersion, hash } = taskOf(spec)
  const progress = progressOf(change, member.machine.id)
  const answer = read?.answers.get(member.machine.name)
  if (isBegun(progress) || answer?.isUnfinished) return { why: 'an earlier attempt is not finished', goesFirst: true }
  if (read === undefined || answer === undefined) return isOpen(progress) ? { why: 'outdated' } : null
  if (answer.kind === 'outdated') return { why: answer.why }
  if (progress === DONE && member.node?.marks.failure) return { why: 'the node has failed after the task' }
  if (isSuspect(change, member) && change?.sources.files !== hash)
    return { why: 'its files have changed since the failure' }
  const old = kubernetesVersion === null ? [] : otherVersions(member, read.apiServers, kubernetesVersion)
  if (old.length > 0) return { why: `${old.join(', ')} → ${kubernetesVersion}` }
  return reboot !== 'never' && answer.reboot?.kind === 'yes'
    ? { why: answer.reboot.why ?? 'the host asks for a reboot' }
    : null
}

function progressAtStart(member: Member, change: Change | undefined, read: TaskFacts | undefined): string | undefined {
  const stored = progressOf(change, member.machine.id)
  if (!isOutOfDate(member)) return stored === DONE ? DONE : undefined
  if (isBegun(stored)) return stored
  return read?.answers.get(member.machine.name)?.isUnfinished ? BEGUN : DUE
}

function* taskWarnings({ members, task: read }: GoalFacts, spec: JobSpec): Iterable<Finding> {
  const { name, reboot } = taskOf(spec)
  yield* taskRemarks(name, read?.answers)
  yield* exclusionWarnings(taskOf(spec), read?.answers)
  const due = members.filter((member) => isIncluded(spec.only, member) && isOutOfDate(member))
  const unsure = due.filter(({ machine }) => isRebootUnsure(name, read?.answers.get(machine.name)?.reboot))
  if (reboot === 'ifRequired' && unsure.length > 0)
    yield warning(
      'alwaysReboots',
      sayNames(unsure.map(nameOf)),
      `noderoll always reboots ${sayNames(unsure.map(nameOf))} after this task, because no program there reports whether that is needed`,
      'to avoid this, set task.reboot, or install the plugins of dnf on hosts that use it',
    )
}

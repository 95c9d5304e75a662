// Reads only the steps, the specs and the machines.
import type { Spec, WrittenPool } from '../init.ts'
import type { After, Step, Year } from './step.ts'

/** These refusals need a person: a list of the spec names a machine that has left, or the undo has nothing to restore. */
const FAIR_REFUSAL = /select\.machines: no node runs on|select: no node has the machines|: undo: /

/** What the owner remembers before a step. */
interface Memory {
  /** By machine id: the size that the last change has taken from it. */
  readonly wayBack: Readonly<Record<string, string>>
  /** A request that only stores a size may end the way back. The next undo then changes nothing. */
  readonly mayBeGone: boolean
  /** The pools of the last change, until its undo. */
  readonly pools?: Spec['pools']
  /** Those of them in which it has changed a machine. */
  readonly changedPools: readonly string[]
  /** The last change was a trial, or has failed. The next request continues it. */
  readonly isUnfinished: boolean
  /** The size of the root disks that a spec has asked for, until its undo. */
  readonly disk?: number | undefined
  /** The ids of the machines that a person has resized after the last change. An undo can leave them out. */
  readonly byHand?: readonly (string | undefined)[]
}

/** Returns each broken promise. */
export function judgeYear(year: Year, all: readonly After[]): string[] {
  return faultsBySteps(year, all).flatMap((faults, at) =>
    faults.map((fault) => `step ${at + 1} (${year.steps[at]?.do}): ${fault}`),
  )
}

export function faultsBySteps({ steps, bad }: Year, all: readonly After[]): string[][] {
  let memory: Memory = { wayBack: {}, mayBeGone: false, changedPools: [], isUnfinished: false }
  return steps.map((step, at) => {
    const [before, after] = [all[at], all[at + 1]] as [After, After]
    const hasFaultySize = [before, after].some(({ sizes }) => bad && sizes.includes(bad.size))
    const faults = hasFaultySize && after.type !== 'done' ? [] : faultsOf(step, before, after, memory)
    memory = remembered(memory, step, before, after)
    return faults
  })
}

function remembered(memory: Memory, step: Step, before: After, after: After): Memory {
  if (step.do === 'undo') return { ...memory, pools: undefined, isUnfinished: false, disk: undefined }
  if (step.do === 'resize by hand')
    return { ...memory, byHand: [...(memory.byHand ?? []), after.machines[step.node]?.id] }
  if (!appliesSpec(step) || after.type === 'SettingsRefused') return memory
  const { pools, limit } = after.spec ?? {}
  const disk = step.do === 'grow disks' ? step.to : memory.disk
  const changed = Object.entries(before.machines).filter(
    ([name, old]) => after.machines[name]?.size !== old.size || after.machines[name]?.disk !== old.disk,
  )
  const isUnfinished = (limit !== undefined || after.type !== 'done') && (memory.isUnfinished || changed.length > 0)
  const isRepeated = Object.entries(pools ?? {}).every(([name, pool]) => asksTheSame(pool, memory.pools?.[name]))
  if (changed.length === 0) return { ...memory, mayBeGone: memory.mayBeGone || !isRepeated, isUnfinished, disk }
  const lostSize = changed.filter(([name, old]) => after.machines[name]?.size !== old.size)
  const taken = Object.fromEntries(lostSize.map(([, one]) => [one.id, one.size]))
  const own = changed.map(([name, { isControl }]) => poolNameOf(after.spec ?? {}, name, isControl))
  const replaced = Object.values(memory.wayBack)
  const hadReplacedSize = lostSize.every(([, { size }]) => replaced.includes(size))
  const catchesUp = isRepeated && hadReplacedSize && own.every((name) => memory.changedPools.includes(name))
  const continues = memory.isUnfinished || catchesUp
  const wayBack = memory.isUnfinished ? { ...taken, ...memory.wayBack } : { ...(catchesUp && memory.wayBack), ...taken }
  const changedPools = [...(continues ? memory.changedPools : []), ...own]
  return {
    wayBack,
    mayBeGone: continues && memory.mayBeGone,
    pools,
    changedPools,
    isUnfinished,
    disk,
    byHand: continues ? (memory.byHand ?? []) : [],
  }
}

function asksTheSame({ select, offering, rootDiskGiB = 0 }: WrittenPool, earlier: WrittenPool | undefined): boolean {
  if (earlier === undefined || rootDiskGiB > (earlier.rootDiskGiB ?? 0)) return false
  return JSON.stringify([select, offering ?? earlier.offering]) === JSON.stringify([earlier.select, earlier.offering])
}

function appliesSpec(step: Step): boolean {
  return step.do === 'resize' || step.do === 'run' || step.do === 'grow disks'
}

function faultsOf(step: Step, before: After, after: After, memory: Memory): string[] {
  const [{ type, said, spec = {} }, { wayBack, mayBeGone }] = [after, memory]
  if (type === '') return []
  const isUnchanged = after.sizes === before.sizes
  const canUndo = Object.values(before.machines).some(({ id, size }) => (wayBack[id] ?? size) !== size)
  const listed = Object.values(spec.pools ?? {}).flatMap(({ select }) => select?.machines ?? [])
  const isSpecStale = listed.some((name) => before.machines[name] === undefined)
  const endsTrialOfDisk = memory.disk !== undefined && memory.isUnfinished
  const mayRefuse = step.do === 'undo' ? (!canUndo || mayBeGone) && !endsTrialOfDisk : appliesSpec(step) && isSpecStale
  if (type !== 'done') return mayRefuse && isUnchanged && FAIR_REFUSAL.test(said) ? [] : [`${type}: ${said}`]
  const ofMachines = Object.entries(after.machines).flatMap(([name, { id, size, disk, isControl, isPatched }]) => {
    const { size: old = '', disk: oldDisk } = before.machines[name] ?? {}
    const pool = poolOf(spec, name, isControl)
    const asked = appliesSpec(step) ? [pool?.offering ?? old].flat() : [old]
    const wanted = step.do === 'undo' ? (wayBack[id] ?? old) : asked.includes(old) ? old : asked[0]
    const mayStay =
      spec.limit !== undefined || (step.do === 'undo' && ((isUnchanged && mayBeGone) || memory.byHand?.includes(id)))
    const isInJob = step.do === 'reboot hosts' || (step.do === 'reboot' && pool !== undefined)
    const isDueForPatch = step.do === 'patch' && !(isControl && spec.only)
    const hasRestarted = after.stopped.includes(name)
    return [
      size !== wanted && !(mayStay && size === old) && `${name} was ${old}, and is ${size} instead of ${wanted}`,
      ![oldDisk, pool?.rootDiskGiB, memory.disk].includes(disk) && `the disk of ${name} has grown to ${disk} GiB`,
      appliesSpec(step) && asked.length > 1 && `the spec gives ${name} one of several sizes`,
      isDueForPatch && !isPatched && `${name} is not patched`,
      isInJob && !hasRestarted && `${name} has not rebooted`,
      !isInJob && size === old && disk === oldDisk && hasRestarted && `${name} has restarted for nothing`,
    ]
  })
  const hasStages = JSON.stringify(spec).includes('"approval":true')
  const skipsApproval = hasStages && after.approvals.join() !== '1' && 'the owner was not asked after one worker node'
  const cordoned = [...new Set([...before.cordoned, ...(step.do === 'drain' ? [step.node] : [])])].sort()
  const ofCordons = `${after.cordoned}` !== `${cordoned}` && `cordoned: ${after.cordoned} instead of ${cordoned}`
  const ofDrain = step.do === 'drain' && after.used.includes(step.node) && `${step.node} is not empty`
  return [...ofMachines, skipsApproval, ofCordons, ofDrain].filter((fault) => fault !== false)
}

function poolOf(spec: Spec, name: string, isControl: boolean): WrittenPool | undefined {
  const pool = spec.pools?.[poolNameOf(spec, name, isControl)]
  return pool?.select?.machines?.includes(name) === false ? undefined : pool
}

function poolNameOf({ pools = {} }: Spec, name: string, isControl: boolean): string {
  const listing = Object.keys(pools).find((one) => pools[one]?.select?.machines?.includes(name))
  return listing ?? (isControl ? 'control' : 'worker')
}

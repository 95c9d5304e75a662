// The judge knows only the faults that we have thought of. So each other difference from a release counts, too.

import { NOISE_SECONDS } from '../comparison.ts'
import { faultsBySteps } from './judge-year.ts'
import type { After, Year } from './step.ts'

/** Returns a line for each step that is worse `now`. A difference is no fault where the `old` result was wrong. */
export function worseSteps(year: Year, old: readonly After[], now: readonly After[]): string[] {
  const [oldFaults, faults] = [faultsBySteps(year, old), faultsBySteps(year, now)]
  let isAlike = true
  return year.steps.flatMap((step, at) => {
    const [then, after] = [old[at + 1], now[at + 1]] as [After, After]
    const wasRight = oldFaults[at]?.length === 0
    const newFaults = faults[at]?.filter((fault) => !oldFaults[at]?.includes(fault)) ?? []
    const isByHand = step.do === 'drain' && (then.type === '' || after.type === '')
    const found = isAlike && wasRight && after.type !== '' && !isByHand ? differences(then, after) : []
    // After a difference, the records differ too, although the machines may be alike again.
    isAlike &&= worldOf(then) === worldOf(after) && (then.type === after.type || isByHand)
    const all = [...found, ...newFaults.map((fault) => fault.split('\n')[0])]
    return all.length === 0 ? [] : `step ${at + 1} (${step.do}): ${all.join('; ')}`
  })
}

function worldOf({ sizes, disks }: After): string {
  return `${sizes} ${disks}`
}

function differences(old: After, now: After): string[] {
  const [before, after] = [factsOf(old), factsOf(now)]
  const changed = Object.keys(after).filter((name) => after[name] !== before[name])
  return [
    ...changed.map((name) => `${name}: ${after[name] || 'none'} instead of ${before[name] || 'none'}`),
    ...(now.type === old.type || now.type === 'done' ? [] : [now.said.split('\n')[0] ?? '']),
    ...(now.downSeconds > old.downSeconds + NOISE_SECONDS
      ? [`an app is down for ${now.downSeconds} s instead of ${old.downSeconds} s`]
      : []),
  ]
}

function factsOf({ type, sizes, disks, stopped, approvals, machines, spec }: After): Record<string, string> {
  return {
    end: type,
    sizes,
    disks,
    stopped: stopped.toSorted().join(' '),
    patched: Object.keys(machines)
      .filter((name) => spec?.task && machines[name]?.isPatched)
      .join(' '),
    'nodes before each approval': approvals.join(' '),
  }
}

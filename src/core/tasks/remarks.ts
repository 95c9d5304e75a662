import { byCause } from '../findings/by-cause.ts'
import { type Finding, warning } from '../findings/finding.ts'
import type { HostAnswer, Task } from '../model/task.ts'
import { sayNames } from '../text/lists.ts'

/**
 * `patch` puts one of these labels before a colon if a host gets no updates. Long lists keep their start, and some
 * findings of each code. So these come first, and have their own codes.
 */
const CODE_OF_LABEL: ReadonlyMap<string | undefined, string> = new Map([
  ['old index', 'oldIndex'],
  ['locked release', 'lockedRelease'],
  ['pinned kernel', 'pinnedKernel'],
  ['no new kernels', 'noNewKernels'],
  ['no kernel headers', 'noKernelHeaders'],
])
const OTHER = 'taskRemark'

/** Returns what the hosts have said besides their verdict. */
export function taskRemarks(task: string, answers: ReadonlyMap<string, HostAnswer> | undefined): Finding[] {
  const remarks = [...(answers ?? [])].flatMap(([name, answer]) =>
    remarksIn(task, answer).map((reason) => ({ name, reason, remedy: null })),
  )
  const codeOf = (remark: string): string => (task === 'patch' && CODE_OF_LABEL.get(remark.split(':')[0])) || OTHER
  return byCause(remarks)
    .map(({ names, reason }) => warning(codeOf(reason), names, `task ${task} on ${names}: ${reason}`))
    .sort((a, b) => Number(a.code === OTHER) - Number(b.code === OTHER))
}

/** Only some hosts may have a package, such as a driver. So a pattern is wrong only if no host knows it. */
export function exclusionWarnings(
  { exclude = [] }: Task,
  answers: ReadonlyMap<string, HostAnswer> | undefined,
): Finding[] {
  const all = [...(answers?.values() ?? [])]
  const wrong = exclude.filter((pattern) => all.every(({ unmatched }) => unmatched?.includes(pattern)))
  if (all.length === 0 || wrong.length === 0) return []
  const remedy = 'correct the name. Upper and lower case differ, and only * stands for any text'
  return [warning('unmatchedExclusion', 'task.exclude', `task.exclude: no package matches ${sayNames(wrong)}`, remedy)]
}

function remarksIn(task: string, { kind, why, warnings = [], reboot }: HostAnswer): readonly string[] {
  if (kind !== 'current') return warnings
  // Only `patch` promises that the newest kernel runs.
  const isUnsure = task === 'patch' && reboot?.kind === 'unknown'
  const unsure = isUnsure ? `it is unknown whether the host needs a reboot: ${reboot.why}` : ''
  return [...warnings, why, unsure].filter((text) => text !== '')
}

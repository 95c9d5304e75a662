import type { RebootSignal } from '../model/machine.ts'

/** True if a task may need a reboot that its host cannot report. `patch` finds replaced programs by itself. */
export function isRebootUnsure(task: string, signal: RebootSignal | undefined): boolean {
  return signal?.kind === 'unknown' || (signal?.isOnlyOfKernel === true && task !== 'patch')
}

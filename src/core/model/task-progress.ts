import type { Change } from './change.ts'
import { keyOf } from './machine-key.ts'
import type { Task } from './task.ts'

/**
 * What an open task stores for a host in `Change.due`. These words are stored, so never change them.
 * `begun` can be followed by a space and the kubelet's version from before the first `apply`.
 */
export const DUE = 'due'
export const BEGUN = 'begun'
export const DONE = 'done'

export function progressOf(change: Change | undefined, machineId: string): string | undefined {
  return change?.due[keyOf(machineId)]
}

/** True from the first `apply` until the host has passed all checks. */
export function isBegun(progress: string | undefined): progress is string {
  return progress?.startsWith(BEGUN) === true
}

/** True if `apply` has begun on the host, and neither its checks have passed nor a person has accepted its failure. */
export function isHalfChanged(change: Change, machineId: string): boolean {
  return isBegun(progressOf(change, machineId)) && !change.accepted.machines.includes(keyOf(machineId))
}

export function isOpen(progress: string | undefined): boolean {
  return progress !== undefined && progress !== DONE
}

/** A retry keeps the first version. Otherwise, it would take an unwanted upgrade as normal. */
export function begun(progress: string | undefined, kubeletVersion: string | undefined): string {
  return isBegun(progress) && progress !== BEGUN ? progress : `${BEGUN} ${kubeletVersion ?? ''}`.trim()
}

export function kubeletBefore(progress: string | undefined): string | null {
  return (isBegun(progress) && progress.slice(BEGUN.length + 1)) || null
}

/** The `sources` of an open task. */
export function sourcesOfTask({ name, hash = '', kubernetesVersion }: Task, id: string): Change['sources'] {
  return { task: name, files: hash, kubernetesVersion: kubernetesVersion ?? '', id }
}

/** Returns the value of `NODEROLL_CHANGE`, or an empty text. */
export function changeIdIn(changes: readonly Change[], { kubernetesVersion }: Task): string {
  return changes.find(({ sources }) => sources.kubernetesVersion === (kubernetesVersion ?? ''))?.sources.id ?? ''
}

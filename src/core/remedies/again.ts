import type { OpenChange } from '../change/view.ts'
import { withoutStrict } from '../change/view.ts'
import type { Remedy } from '../findings/remedy.ts'
import type { ChangeDescription } from '../model/description.ts'
import type { LastStop } from '../model/last-stop.ts'
import type { JobSpec } from '../model/spec.ts'
import { accessEntryOf } from '../model/task.ts'
import { changesOfStop } from './last-stop.ts'
import { type Ended, type Stop, stopOf } from './stop.ts'
import { isBeside, remediesOfChanges, type Stopped, waysOut } from './ways-out.ts'

const LONGEST_COMMAND = 1_000
const REBOOTS = { always: '--reboot', ifRequired: '--reboot-if-required', replace: '--replace' } as const

/** The fields that a status and a plan share. */
interface Stored {
  readonly cluster: string
  readonly lastStop: LastStop
  readonly lastError?: string | null
  readonly openChanges?: readonly OpenChange[] | undefined
  readonly account?: Ended['account']
  readonly avoidedNodes?: readonly string[] | undefined
}

/**
 * Returns the command that starts this job, or undefined if it names too many nodes to print. `runFolder` is the working
 * folder of `noderoll run`, and null for shared workers. A task below it gets a path that also works in another checkout.
 */
export function commandOf({ job = {}, only, workerLimit }: JobSpec, runFolder: string | null): string[] | undefined {
  const { task, reboot, undo, nodes, skipNodes, limit } = job
  const entry = task && accessEntryOf(task)
  const option = (name: string, values: readonly string[] | string | number | null | undefined): string[] =>
    [values ?? []].flat().flatMap((value) => [name, String(value)])
  const command = [
    ...['noderoll', runFolder === null ? 'start' : 'run', '--file', 'SPEC'],
    ...option(
      '--task',
      runFolder !== null && entry?.startsWith(`${runFolder}/`) ? `.${entry.slice(runFolder.length)}` : entry,
    ),
    ...option('--kubernetes-version', task?.kubernetesVersion),
    ...option('--exclude-package', task?.exclude?.join()),
    ...(reboot ? [REBOOTS[reboot]] : []),
    ...(undo === 'last' ? ['--undo'] : []),
    ...option('--pool', only),
    ...option('--node', nodes),
    ...option('--skip-node', skipNodes),
    ...option('--limit', limit),
    ...option(
      '--max-unavailable',
      workerLimit && ('count' in workerLimit ? workerLimit.count : `${workerLimit.percent}%`),
    ),
  ]
  return isShortCommand(command) ? command : undefined
}

export function isShortCommand(command: readonly string[]): boolean {
  return command.join(' ').length <= LONGEST_COMMAND
}

/** Returns the command of these changes, if they all have the same. */
export function sharedCommand(changes: readonly OpenChange[], last?: ChangeDescription): readonly string[] | undefined {
  const own = changes.filter((one) => !isBeside(last, one))
  const commands = (own.length > 0 ? own : changes).map(({ command }) => command)
  return commands.every((one) => one?.join() === commands[0]?.join()) ? commands[0] : undefined
}

/** Gives the command to the first remedy that asks to start the rollout again, and to each that needs other commands first. */
function withCommand(remedies: readonly Remedy[], command: readonly string[] | undefined): Remedy[] {
  const retries = remedies.filter((one) => one.workflow?.type === 'clusterRollout' && one.command?.[0] !== 'noderoll')
  const again = retries.find((one) => one.command === undefined)
  return remedies.map((one) => {
    if (command === undefined || !retries.includes(one)) return one
    return one === again ? { ...one, command } : { ...one, ...(one.command && { retry: one.retry ?? command }) }
  })
}

/** Returns the ways out of a failed rollout. Without `command`, it takes that of the open change. */
export function nextSteps(
  stopped: Stopped & { readonly remedies?: readonly Remedy[] },
  command?: readonly string[],
): Remedy[] {
  const { change, undone, openChanges = [], remedies = waysOut(stopped) } = stopped
  const own = openChanges.filter((one) => !isBeside(change, one) && change?.pools.some(({ pool }) => pool === one.pool))
  const same = own.some(({ hasFailedPods }) => hasFailedPods) ? command && withoutStrict(command) : command
  return withCommand(remedies, same ?? (undone === undefined ? sharedCommand(own) : undefined))
}

/** Returns the stored account of the last stop, with the nodes and the ways on of today. */
export function storedStop({
  cluster,
  lastStop,
  lastError,
  openChanges: all = [],
  account,
  avoidedNodes,
}: Stored): Stop {
  const openChanges = changesOfStop(lastStop, all)
  const stopped = { cluster, state: 'Alert', openChanges, failed: lastStop.failed.map(({ type = '' }) => ({ type })) }
  const { applications, checkedAt } = lastStop
  const isCancel = lastStop.failed.length === 0
  return stopOf({
    ...lastStop,
    cluster,
    account,
    reason: isCancel ? (lastError ?? undefined) : undefined,
    applications: applications && { ...applications, ...(avoidedNodes && { avoidedNodes }) },
    openChanges,
    remedies: isCancel
      ? waysOnOf(cluster, openChanges)
      : nextSteps({ ...stopped, remedies: waysOut(stopped, lastStop.remedies) }, sharedCommand(openChanges)),
    age: checkedAt ? 'checked' : 'stored',
  })
}

/** Returns the ways on for open changes that no rollout works on. `last` is what the last rollout has done. */
export function waysOnOf(cluster: string, changes: readonly OpenChange[], last?: ChangeDescription): Remedy[] {
  return withCommand(remediesOfChanges(cluster, changes, last), sharedCommand(changes, last))
}

import { styleText } from 'node:util'
import type { AcceptResult } from '../../api/changes.ts'
import type { OpenChange } from '../../core/change/view.ts'
import { noderollCommand, type Reader } from '../../core/findings/reader.ts'
import { remedyLines } from '../../core/findings/remedy.ts'
import type { Acceptance } from '../../core/model/change.ts'
import type { ChangeDescription } from '../../core/model/description.ts'
import { sayMoment } from '../../core/model/hold.ts'
import { sharedCommand, waysOnOf } from '../../core/remedies/again.ts'
import { isBeside, safestWays } from '../../core/remedies/ways-out.ts'
import { sayNames } from '../../core/text/lists.ts'
import { paragraphs } from './layout.ts'

const MOST_LACKS = 6
const MOST_ACCEPTED_NAMES = 20
const KIND_WORDS = {
  settings: 'change',
  reboot: 'reboot',
  replace: 'replacement',
  task: 'task',
  drain: 'drain',
} as const

/** Describes each change. `isSaid` is true for a failure whose message the command prints elsewhere. */
export function changeLines(
  changes: readonly OpenChange[],
  reader?: Reader,
  isSaid = (_message: string): boolean => false,
): string[] {
  const hasOwnCommands = sharedCommand(changes) === undefined
  return changes.flatMap(({ command, pool, kind, isUndone, since, failure, lacks, accepted = [] }) => {
    const what = `${isUndone ? 'unfinished undo' : `open ${KIND_WORDS[kind]}`} of pool ${pool}`
    const failed = failure && `  failure ${failure.id} (${failure.type})`
    return [
      `${styleText('bold', what)}, since ${sayMoment(Date.parse(since))}`,
      ...(failure ? [styleText('red', `${failed}${isSaid(failure.message) ? '' : `: ${failure.message}`}`)] : []),
      ...accepted.map(({ by, id, reason }) => `  accepted: failure ${id}, by ${by}: ${reason}`),
      ...lacks.slice(0, MOST_LACKS).map((lack) => `  still open: ${lack}`),
      ...(lacks.length > MOST_LACKS ? [`  and ${lacks.length - MOST_LACKS} more; -o json lists them`] : []),
      ...(command && hasOwnCommands
        ? ['  its command:', `    ${noderollCommand(command, reader?.noderoll ?? {})}`]
        : []),
    ]
  })
}

/** For a screen that names the remaining nodes of this change elsewhere. */
export function withoutItsNodes(open: OpenChange): OpenChange {
  return { ...open, lacks: open.otherLacks ?? open.lacks }
}

/** A plan and a result name only the nodes of their own change. */
export function besideRollout(open: OpenChange, change: ChangeDescription | undefined): OpenChange {
  return isOwnKind(open, change) ? withoutItsNodes(open) : open
}

export function isOwnKind(open: OpenChange, change: ChangeDescription | undefined): boolean {
  if (open.kind === 'settings') return !isBeside(change, open)
  return change?.actions.some(({ kind }) => kind === open.kind) === true
}

/** Lists the ways on for a cluster that no rollout holds. */
export function waysOn(cluster: string, changes: readonly OpenChange[], reader?: Reader): string[] {
  return remedyLines(safestWays(waysOnOf(cluster, changes), { openChanges: changes }), reader)
}

/** For a stop that an open change does not record as its failure, such as a blocked drain. */
export function waysOnAfterStop(cluster: string, changes: readonly OpenChange[], reader?: Reader): string[] {
  const remedies = waysOnOf(cluster, changes).map((one) =>
    one.kind === 'retry' ? { ...one, text: `fix the cause, then ${one.text}`, label: undefined } : one,
  )
  return remedyLines(safestWays(remedies, { openChanges: changes }), reader)
}

export function acceptanceLine({ id, by, at, reason }: Acceptance): string {
  return `${by} accepted failure ${id} at ${sayMoment(Date.parse(at))}: ${reason}`
}

export function acceptText(result: AcceptResult, reader?: Reader): string {
  const { cluster, accepted, nodes, losses = [], workloads, goingDown = [], gates, openChanges = [] } = result
  const line = (what: string, names: readonly string[]): string | false =>
    names.length > 0 && `  ${what}: ${sayNames(names, MOST_ACCEPTED_NAMES)}`
  return paragraphs(
    [
      styleText('green', `${cluster}: ${acceptanceLine(accepted)}`),
      `  failure: ${accepted.failure}`,
      line('workloads that will go down if they fail on the other nodes too', goingDown),
      goingDown.length > 0 && '  noderoll no longer stops for them. Their disruption budgets can still block a drain',
      line('nodes that the change now skips', nodes),
      line('losses that no longer keep a node cordoned', losses),
      line('workloads whose present state counts as normal', workloads),
      line('gates that do not count until they have passed once', gates),
    ],
    changeLines(openChanges, reader),
    waysOn(cluster, openChanges, reader),
  ).join('\n')
}

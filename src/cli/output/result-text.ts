import { styleText } from 'node:util'
import type { RolloutResult } from '../../api/results.ts'
import { andLostData } from '../../core/findings/lost-data.ts'
import type { Reader } from '../../core/findings/reader.ts'
import { remedyLines } from '../../core/findings/remedy.ts'
import { butLostPods } from '../../core/model/lost-pods.ts'
import type { DrainAccount } from '../../core/model/node-drain.ts'
import { sayCluster } from '../../core/monitoring/cluster-state.ts'
import { sayCourse, stopOfCancel } from '../../core/monitoring/end-story.ts'
import { sayCordoned, saySkips } from '../../core/monitoring/shared-reasons.ts'
import { sayTestedNodes } from '../../core/offer/tested-nodes.ts'
import { hasHarm } from '../../core/outages/application-lines.ts'
import { nextSteps, waysOnOf } from '../../core/remedies/again.ts'
import { drainVerdictLines, sayDrained, waysAfterDone } from '../../core/remedies/of-drain.ts'
import { stopOf } from '../../core/remedies/stop.ts'
import { hasFailure, safestWays } from '../../core/remedies/ways-out.ts'
import { counted, sayNames } from '../../core/text/lists.ts'
import { repeats } from '../../core/text/sentences.ts'
import { accountLines } from './account-text.ts'
import { acceptanceLine, besideRollout, changeLines } from './change-text.ts'
import { paragraphs, terminalWidth } from './layout.ts'
import { changeLine, poolLines } from './progress-text.ts'
import { stopScreen, wayLines } from './stop-text.ts'

/** Formats the end of a rollout. After a failure, `failureText` says all but the notes. */
export function resultText(result: RolloutResult, reader?: Reader): string {
  const { cluster, outcome, accepted = [], openChanges = [] } = result
  // A stop names the nodes that noderoll has left cordoned.
  const said = [...result.failed.map(({ node }) => node), ...(result.account?.soFar?.cordoned.names ?? [])]
  const cordoned = result.leftCordoned.filter(({ name }) => !said.includes(name))
  const notes = [
    ...[...saySkips(result.skipped), ...sayCordoned(cordoned)].map((line) => styleText('yellow', line)),
    ...result.warnings.map((warning) => `note: ${warning}`),
  ]
  if (result.failed.length > 0) return notes.join('\n')
  // Settings that are only stored are always open.
  const open = openChanges.filter(({ failure }) => outcome !== 'stored' || failure !== undefined)
  if (outcome === 'cancelled') {
    const stop = stopOfCancel({ ...result, reason: result.lastError ?? undefined })
    return paragraphs(notes, stopScreen(`${cluster}: cancelled`, stop, { reader, columns: terminalWidth() })).join('\n')
  }
  const course = sayCourse(result.seconds, result.applications)
  if (result.drain) return drainedText(result, result.drain, notes, reader)
  return paragraphs(
    [
      headline(result),
      changeLine(result.change),
      course !== '' && (hasHarm(result.applications) ? styleText('red', course) : course),
      ...accountLines(result.account, ({ why }) => !result.skipped.some((skip) => repeats(skip.why, why))),
      result.added !== undefined && `new nodes: ${sayNames(result.added.names, MOST_NEW_NODES, result.added.count)}`,
      result.testPod !== undefined && sayTestedNodes(result.testPod),
      ...accepted.map((one) => styleText('yellow', acceptanceLine(one))),
    ],
    notes,
    result.account === undefined ? poolLines(result.pools) : [],
    changeLines(
      open.map((one) => besideRollout(one, result.change)),
      reader,
    ),
    remedyLines(safestWays(waysOnOf(cluster, open, result.change), result), reader),
  ).join('\n')
}

const MOST_NEW_NODES = 20

function drainedText(result: RolloutResult, drain: DrainAccount, notes: readonly string[], reader?: Reader): string {
  const { cluster, seconds, applications, lostPods, lostData } = result
  const lost = lostPods?.filter(({ workload }) => !drain.waiting.includes(workload))
  const isWhole = !hasHarm(applications) && !lost?.length && !lostData && !drain.doubts?.length
  const head = `${cluster}: ${sayDrained(drain)}${butLostPods(lost)}${andLostData(lostData)}.`
  return paragraphs(
    [
      `${styleText(isWhole ? 'green' : 'yellow', head)} ${sayCourse(seconds, applications)}`,
      ...drainVerdictLines(drain, { allClear: result.allClear === true }),
    ],
    notes,
    wayLines(waysAfterDone(drain), { reader, columns: terminalWidth() }),
  ).join('\n')
}

/** What only `noderoll run` knows about its failure. */
export interface RunDetails {
  /** Printable lines from the logs of a task. */
  readonly log?: readonly string[]
  readonly command?: readonly string[] | undefined
}

/** A long log comes first and scrolls away, so that the stop stays in sight. */
export function failureText(
  result: RolloutResult,
  { log = [], command }: RunDetails = {},
  reader?: Reader,
  columns: number = terminalWidth(process.stderr),
): string {
  const stop = stopOf({ ...result, remedies: nextSteps(result, command) })
  return paragraphs(log, stopScreen(`${result.cluster}: stopped`, stop, { reader, columns })).join('\n')
}

function sayDone({ done, change, deleted = { count: 0, names: [] } }: RolloutResult): string {
  const count = done.count - deleted.count
  const names = done.names.filter((name) => !deleted.names.includes(name))
  const verb = change?.isUndo ? 'rolled back' : 'rolled'
  const rolled = `${counted(count, 'node')} ${verb}${names.length === 0 ? '' : ` (${sayNames(names, undefined, count)})`}`
  const replaced = `${counted(deleted.count, 'node')} replaced`
  return deleted.count === 0 ? rolled : count === 0 ? replaced : `${rolled}, ${replaced}`
}

/** The account also counts the nodes of earlier attempts. */
function sayTotal({ account, done }: RolloutResult): string {
  const total = account?.changed ?? 0
  return total > done.count ? `, ${total - done.count} more by earlier rollouts` : ''
}

function headline(result: RolloutResult): string {
  const { cluster, outcome, state, undone } = result
  const back = undone === undefined ? sayTotal(result) : `, ${undone.count} rolled back`
  const what = outcome === 'stored' ? 'settings stored' : `${outcome}, ${sayDone(result)}${back}`
  const but = `${butLostPods(result.lostPods)}${andLostData(result.lostData)}`
  const isWhole = but === '' && !hasHarm(result.applications)
  const color = state === 'Alert' || !isWhole ? 'yellow' : 'green'
  // The stored state is about the nodes. An application can be down on healthy ones.
  const shown = state === 'Running' && hasFailure(result.openChanges ?? []) ? 'Alert' : state
  const omitsState = shown === null || (shown === 'Running' && !isWhole)
  return styleText(color, `${cluster}: ${what}${but}${omitsState ? '' : `; ${sayCluster(shown, result.applications)}`}`)
}

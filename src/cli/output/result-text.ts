import { styleText } from 'node:util'
import type { RolloutResult } from '../../api/results.js'
import { counted, sayNames } from '../../core/progress.js'
import { acceptanceLine, changeLines, otherWays, waysOn } from './change-text.js'
import { paragraphs } from './layout.js'
import { lastErrorLine, poolLines } from './progress-text.js'

/** Formats the result of a rollout, except the failed nodes. The function `failureText` formats failed nodes. */
export function resultText(result: RolloutResult): string {
  const { cluster, failed, lastError, leftCordoned, outcome, accepted = [], openChanges = [] } = result
  // Settings that are only stored are always open.
  const open = openChanges.filter(({ failure }) => outcome !== 'stored' || failure !== undefined)
  const others = leftCordoned.filter(({ name }) => !failed.some(({ node }) => node === name))
  return paragraphs(
    [headline(result), ...accepted.map((one) => styleText('yellow', acceptanceLine(one)))],
    [
      ...result.skipped.map(({ name, why }) => styleText('yellow', `skipped ${name}: ${why}`)),
      ...others.map(({ name, why }) => styleText('yellow', `${name} stays cordoned: ${why}`)),
      ...result.warnings.map((warning) => `note: ${warning}`),
    ],
    poolLines(result.pools),
    // Print the last error only for a cancelled rollout. For other outcomes, the lines above or `failureText` already
    // contain it.
    [outcome === 'cancelled' && lastError !== null && lastErrorLine(lastError)],
    changeLines(open, (message) => failed.some(({ reason }) => isAbout(message, reason))),
    failed.length === 0 ? waysOn(cluster, open) : [],
  ).join('\n')
}

/** The stored message can start with the name of the node, and lacks the end of a long reason. */
function isAbout(message: string, reason: string): boolean {
  return message.includes(reason.slice(0, COMPARED_LENGTH))
}

const COMPARED_LENGTH = 500
const MOST_FAILURES = 10

/** Explains why a rollout failed, the state of its nodes, and what to do next. */
export function failureText({ cluster, failed, state, undone, openChanges = [] }: RolloutResult): string {
  const again = undone ? '. The same spec repeats the change' : ''
  const next =
    state === null
      ? 'run: noderoll release --file SPEC. Until then, the cluster can stay locked and nodes can stay cordoned'
      : `start the ${undone ? '' : 'same '}rollout again${again}`
  return [
    `the rollout of ${cluster} failed`,
    ...failed
      .slice(0, MOST_FAILURES)
      .flatMap(({ node, reason, outcome }) => [
        `  ${reason.includes(node) ? '' : `${node}: `}${reason}`,
        `  State: ${outcome}`,
      ]),
    ...(failed.length > MOST_FAILURES ? [`  and ${counted(failed.length - MOST_FAILURES, 'more node')}`] : []),
    `  Next: fix the cause, then ${next}`,
    ...otherWays(cluster, openChanges).map((line) => `  ${line}`),
  ].join('\n')
}

function headline({ cluster, outcome, state, done, undone }: RolloutResult): string {
  const names = done.count === 0 ? '' : ` (${sayNames(done.names)})`
  const back = undone === undefined ? '' : `, ${undone.count} rolled back`
  const what =
    outcome === 'stored' ? 'settings stored' : `${outcome}, ${counted(done.count, 'node')} rolled${names}${back}`
  const color = outcome === 'failed' ? 'red' : outcome === 'cancelled' || state === 'Alert' ? 'yellow' : 'green'
  return styleText(color, `${cluster}: ${what}${state === null ? '' : `; the cluster is ${state}`}`)
}

import { styleText } from 'node:util'
import type { RolloutResult } from '../api/results.js'
import { counted, sayNames } from '../core/progress.js'
import { paragraphs } from './layout.js'
import { lastErrorLine, poolLines } from './progress-text.js'

/** Formats the result of a rollout, except the failed nodes. The function `failureText` formats failed nodes. */
export function resultText(result: RolloutResult): string {
  const { failed, lastError, leftCordoned, outcome } = result
  const others = leftCordoned.filter(({ name }) => !failed.some(({ node }) => node === name))
  return paragraphs(
    [headline(result)],
    [
      ...result.skipped.map(({ name, why }) => styleText('yellow', `skipped ${name}: ${why}`)),
      ...others.map(({ name, why }) => styleText('yellow', `${name} stays cordoned: ${why}`)),
      ...result.warnings.map((warning) => `note: ${warning}`),
    ],
    poolLines(result.pools),
    // Print the last error only for a cancelled rollout. For other outcomes, the lines above or `failureText` already
    // contain it.
    [outcome === 'cancelled' && lastError !== null && lastErrorLine(lastError)],
  ).join('\n')
}

const MOST_FAILURES = 10
const SIGNS_OF_A_BAD_CHANGE: readonly string[] = ['VerifyFailed', 'WorkloadsUnhealthy', 'SoakFailed', 'GateFailed']

/** Explains why a rollout failed, the state of its nodes, and what to do next. */
export function failureText({ cluster, failed, state, undone }: RolloutResult): string {
  const again = undone ? 'The same spec repeats the change' : 'It continues with the nodes that are still out of date'
  const next =
    state === null
      ? 'run: noderoll release --file SPEC. Until then, the cluster can stay locked and nodes can stay cordoned'
      : `start the rollout again. ${again}`
  const types = state === null || undone ? [] : failed.map(({ type }) => type)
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
    ...(types.includes('WorkloadsUnhealthy')
      ? ['  Fix the workloads first: a new rollout does not wait for pods that are already broken']
      : []),
    ...(types.some((type) => SIGNS_OF_A_BAD_CHANGE.includes(type))
      ? ['  If the new settings of a pool are the cause, run instead: noderoll undo --file SPEC']
      : []),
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

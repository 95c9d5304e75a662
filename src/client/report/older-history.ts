// The only code that knows what older generations have left in Temporal.

import type { PlannedGroup, PlanReport } from '../../api/activities.ts'
import type { RolloutResult } from '../../api/results.ts'
import type { Finding, FindingLevel } from '../../core/findings/finding.ts'
import type { ActionKind, ChangeDescription } from '../../core/model/description.ts'
import { groupBy } from '../../core/model/group-by.ts'
import { withDonor, withDoubts, withSpecOption, withWorkflows } from '../../core/remedies/stored-sentences.ts'
import type { RecordedStep } from '../../core/report/report.ts'

const ACTIVITY_NAMES: Readonly<Record<string, string>> = {
  checkTask: 'checkSettings',
  storeJob: 'storeSettings',
  storeTask: 'storeSettings',
  readTaskPlan: 'readPlan',
  nextBatch: 'chooseNodes',
  chooseTaskNodes: 'chooseNodes',
  tryWorkloads: 'awaitWorkloads',
  drainNodeGently: 'drainNode',
  drainNodeWithoutOutage: 'drainNode',
  drainNodeWithoutOverlap: 'drainNode',
  updateServices: 'installServices',
  restoreServices: 'revertServices',
  awaitOutage: 'watchWorkloads',
}

export function todaysName(activity: string): string {
  return Object.hasOwn(ACTIVITY_NAMES, activity) ? (ACTIVITY_NAMES[activity] ?? activity) : activity
}

/** Up to 0.3.0, one step verified a node and uncordoned it. */
export function todaysSteps(recorded: RecordedStep): RecordedStep[] {
  const step = { ...recorded, nodes: recorded.nodes.map(withDonor) }
  if (step.activity !== 'verifyNode') return [step]
  const uncordons = step.outcome === 'done' && !step.isSpare && step.nodes[0]?.node !== null
  const uncordon = { activity: 'uncordonNode', start: step.end, attempts: 1, note: null, answer: { kind: 'done' } }
  return [{ ...step, activity: 'verifyHealth' }, ...(uncordons ? [{ ...step, ...uncordon }] : [])]
}

export function todaysResult(result: RolloutResult): RolloutResult {
  const { failed = [], warnings = [], remedies } = result
  return {
    ...result,
    failed: failed.map(withDoubts),
    warnings: warnings.map(withSpecOption),
    ...(remedies && { remedies: withWorkflows(remedies) }),
  }
}

export interface StoredPlan extends Partial<PlanReport> {
  readonly batches?: readonly Pick<PlannedGroup, 'pool' | 'recovery' | 'nodes'>[]
  readonly notes?: readonly string[]
  readonly importantNotes?: readonly string[]
  readonly warnings?: readonly string[]
}

/** Up to 0.4.0, a plan had only sentences. `kind` is what the history shows of its nodes. */
export function todaysPlan(stored: StoredPlan, kind: ActionKind): PlanReport {
  const { batches = [], notes = [], importantNotes = [], warnings = [], ...plan } = stored
  const { order = groupsOf(batches), nodeCount = 0, pools = [], impact = [], predictedFailures = [] } = plan
  const as = (level: FindingLevel, sentences: readonly string[]): Finding[] =>
    sentences.map((reason) => {
      const fails = predictedFailures.find(({ why }) => why === reason)?.kind
      return { level, code: 'unknown', subject: 'cluster', reason, remedy: null, fails }
    })
  const others = notes.filter((one) => !importantNotes.includes(one))
  const machines = pools.reduce((sum, pool) => sum + pool.machines, 0)
  return {
    ...{ cluster: '', expectedSeconds: null, notMeasured: [], startsStopped: [], skipped: [], refusals: [] },
    findings: [
      ...as('warning', warnings),
      ...as('impact', impact),
      ...as('attention', importantNotes),
      ...as('note', others),
    ],
    change: changeOf(order, kind, nodeCount, machines),
    ...plan,
    ...{ order, nodeCount, pools, impact, predictedFailures },
  }
}

function groupsOf(batches: NonNullable<StoredPlan['batches']>): PlannedGroup[] {
  const groups: PlannedGroup[] = []
  for (const { pool, recovery, nodes: added } of batches) {
    const last = groups.at(-1)
    const before = last?.pool === pool && last.recovery === recovery ? groups.pop() : undefined
    const nodes = [...(before?.nodes ?? []), ...added]
    groups.push({ pool, recovery, nodes, nodeCount: nodes.length, atOnce: Math.max(before?.atOnce ?? 1, added.length) })
  }
  return groups
}

/** Each entry of a group is the name of a node, a colon, and why it changes. */
function changeOf(order: readonly PlannedGroup[], kind: ActionKind, nodes: number, of: number): ChangeDescription {
  const pools = order.map(({ pool, atOnce, nodeCount, nodes: entries }) => {
    const parts = entries.map((entry) => entry.split(/: (.*)/s))
    const reasons = [...groupBy(parts, ([, why = '']) => why)].map(([why, same]) => ({ why, nodes: same.length }))
    const names = parts.slice(0, 5).map(([name = '']) => name)
    return { kind, nodes: nodeCount, drained: nodeCount, values: [], pool, names, atOnce, reasons: reasons.slice(0, 3) }
  })
  return { nodes, of, actions: nodes > 0 ? [{ kind, nodes, drained: nodes, values: [] }] : [], pools, irreversible: [] }
}

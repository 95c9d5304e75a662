import { type BatchNode, batchNodeName } from '../model/batch.ts'
import { groupBy } from '../model/group-by.ts'
import { rowOf } from '../monitoring/steps.ts'
import { type Answer, effectOf } from './node-effect.ts'
import type { NodeOutcome, RecordedStep, ReportedNode, ReportedStep } from './report.ts'

export function reportedStep({ activity, start, end, outcome, attempts, note }: RecordedStep): ReportedStep {
  const step = rowOf(activity)?.name ?? activity.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
  return { step, start, end, outcome, attempts, note }
}

/** Groups the steps by node, in the order in which the nodes began. */
export function nodeStories(steps: readonly RecordedStep[], isRunning: boolean): ReportedNode[] {
  const turns = steps.flatMap((step) => step.nodes.map((node) => ({ node, step })))
  const stories = [...groupBy(turns, ({ node }) => `${node.pool} ${node.machineId}`).values()].map((own) => ({
    node: own[0].node,
    start: own[0].step.start,
    changes: changesIn(own),
    steps: own.map(({ step }) => step),
  }))
  return stories.map(({ node, start, changes, steps: own }) => ({
    name: batchNodeName(node),
    pool: node.pool,
    outcome: outcomeOf(node, own, isRunning),
    changes,
    start,
    end: own.at(-1)?.end ?? start,
    ...effectOf(own.map((step) => ({ ...step, answer: answerFor(node, step.answer) }))),
    steps: own.map(reportedStep),
  }))
}

/** A node can move its pods to a canary first, and get its own turn later. */
function changesIn(turns: readonly { readonly node: BatchNode; readonly step: RecordedStep }[]): string[] {
  const own = turns.filter(({ node, step }) => step.isSpare || !node.isDonor)
  return [...new Set((own.length > 0 ? own : turns).map(({ node, step }) => (step.isSpare ? 'new machine' : node.why)))]
}

function outcomeOf(node: BatchNode, steps: readonly RecordedStep[], isRunning: boolean): NodeOutcome {
  if (steps.some(({ outcome }) => outcome === 'running')) return 'in progress'
  let outcome: NodeOutcome = 'not changed'
  /** A node can have several turns. If one is undone, the result of the turn before it stays. */
  let before: NodeOutcome = outcome
  let isRestored = false
  for (const step of steps) {
    const kind = step.outcome === 'done' ? (answerFor(node, step.answer).kind ?? '') : null
    const back = isRestored || step.isUndo ? 'restored' : 'done'
    switch (rowOf(step.activity)?.name) {
      case 'cordon':
        before = outcome
        isRestored = false
        if (kind === 'cordoned' || kind === null) outcome = 'unfinished'
        break
      case 'restore':
        isRestored = true
        outcome = 'unfinished'
        break
      case 'verify':
        if (step.isSpare) outcome = kind === null ? 'unfinished' : 'added'
        // A machine without a Node needs no uncordon.
        else if (kind !== null && node.node === null) outcome = back
        break
      case 'uncordon':
        if (kind === 'done') outcome = back
        break
      case 'delete machine':
        if (kind === 'stopped' || kind === 'alreadyDone') outcome = 'replaced'
        break
      case 'undo cordon':
      case 'quarantine':
        if (kind === 'restored') outcome = before
        if (kind === 'quarantined') outcome = kind
        break
      case 'mark as empty':
        if (kind !== null && !Object(step.answer).whyNot) outcome = 'drained'
        break
      case 'mark as failed':
        outcome = 'failed'
        break
      default:
    }
  }
  return outcome === 'unfinished' && isRunning ? 'in progress' : outcome
}

/** A step for several nodes returns a list with one answer for each machine. */
function answerFor({ machineId }: BatchNode, answer: unknown): Answer {
  const own = Array.isArray(answer) ? answer.find((one) => one?.machineId === machineId) : answer
  return own ?? {}
}

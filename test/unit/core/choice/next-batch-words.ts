import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { type Batch, batchNodeName, type Position, START_POSITION } from '../../../../src/core/model/batch.ts'
import { ACTING, anAttempt, CORDONED_BY_US, someMarks } from '../../../support/builders.ts'

export const upToDate = { machine: { offering: 'large' } }
export const stopped = (offering = 'small') => ({ machine: { power: 'stopped' as const, offering } })
/** A machine that a rollout stopped and did not start again. Its node still has noderoll's annotations. */
export const takenDown = {
  machine: { power: 'stopped' as const },
  node: { unschedulable: true, marks: someMarks({ bootId: 'b1', attempt: anAttempt(), acting: ACTING }) },
}
/** A node that an earlier rollout cordoned without changing its machine. */
export const cordonedByUs = { node: { unschedulable: true, marks: CORDONED_BY_US } }
export const unreadable = { node: { marks: someMarks({ unreadable: ['noderoll.io/attempt'] }) } }

/** Describes one batch of a plan, such as `recovery w-1 start`. */
function say(batch: Batch): string {
  const nodes = batch.nodes.map((node) => `${batchNodeName(node)} ${node.how}`)
  return `${batch.recovery ? 'recovery ' : ''}${nodes.join(', ')}`
}

export function next(facts: RolloutFacts, position: Position = START_POSITION): string {
  const answer = nextBatch(facts, position)
  switch (answer.kind) {
    case 'batch':
      return say(answer.batch)
    case 'wait':
      return `waits: ${answer.why.join('; ')}`
    case 'done':
      return 'done'
    case 'full':
      return `full until ${answer.until}`
    default:
      return answer satisfies never
  }
}

export function skips(facts: RolloutFacts, position: Position = START_POSITION): string[] {
  return nextBatch(facts, position).view.skipped.map(({ name, why }) => `${name}: ${why}`)
}

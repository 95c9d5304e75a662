import { shrinks } from '../../core/capacity/resize.ts'
import { unaskedShrinking } from '../../core/capacity/smaller-nodes.ts'
import type { Work } from '../../core/choice/work.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { changeToUndo } from '../../core/goals/last-change.ts'
import { WayBack } from '../../core/goals/way-back.ts'
import { changeIn } from '../../core/model/change.ts'
import { groupBy } from '../../core/model/group-by.ts'
import { isOutOfDate, type Member } from '../../core/model/member.ts'
import { readResizes } from '../capacity/read-resizes.ts'
import type { CheckInput } from './check-input.ts'

/** A machine shrinks only if the spec names its node, or makes its whole pool smaller. */
export async function shrinkRefusals({ step, spec, facts }: CheckInput, works: readonly Work[]): Promise<Finding[]> {
  const { undo, nodes = [] } = spec.job ?? {}
  // The model of a group has one size for all its machines.
  const isUnnamed = ({ node, machine }: Member): boolean =>
    !machine.group && !nodes.includes(machine.name) && !nodes.includes(node?.name ?? '')
  const changing = undo ? [] : works.flatMap(({ how, member }) => (how !== 'return' && isUnnamed(member) ? member : []))
  const way = new WayBack(changeToUndo(facts, { pools: [] }))
  const findings: Finding[] = []
  for (const [pool, own] of groupBy((await readResizes(step, changing)).filter(shrinks), (one) => one.pool)) {
    const members = facts.members.filter((one) => one.pool === pool && one.whySkipped === undefined)
    const isAsked = spec.pools.some(({ name, asked }) => name === pool && asked.offerings !== null)
    const mayShrink = async (member: Member): Promise<boolean> => {
      const [{ machine }, [resize], before] = [member, own, way.of(member)?.from.offerings ?? []]
      // An earlier attempt may have shrunk it already. Without the size in this spec, only the stored change can ask.
      const isDone = !isOutOfDate(member) && before[0] !== undefined
      const isKnown = isAsked || isDone || before.includes(machine.offering ?? '')
      if (resize === undefined || !isKnown) return false
      if (!isDone && shrinks({ ...resize, from: machine })) return true
      if (before[0] === undefined || !(isDone || changeIn(facts.changes, pool, 'settings'))) return false
      const from = await step.connections.machines.sizeOf?.(machine, before[0], step.attempt.signal)
      return !from || shrinks({ ...resize, from })
    }
    let isWhole = true
    for (const member of members) isWhole &&= await mayShrink(member)
    if (!isWhole) findings.push(unaskedShrinking(own))
  }
  return findings
}

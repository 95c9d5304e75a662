import type { Member } from '../model/member.js'
import { restart } from './restart.js'
import type { StrategyRules } from './strategy.js'

/** Stops the machine, creates its root disk again from the image of its group, and starts it. */
export const reimage: StrategyRules = {
  ...restart,
  act: 'reimage',
  erasesDisks: true,
  // The provider does not report whether it has created the root disk again. So noderoll repeats an unfinished reimage.
  showsChange: false,
  recoveryOf: (member, options) =>
    restart.recoveryOf(member, { ...options, differs: options.differs || isUnfinished(member) }),
}

function isUnfinished({ node }: Member): boolean {
  return node !== null && (node.marks.acting !== null || node.marks.failure !== null)
}

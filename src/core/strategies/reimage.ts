import type { Member } from '../model/member.ts'
import { restart } from './restart.ts'
import type { StrategyRules } from './strategy.ts'

/** Stops the machine, creates its root disk again from the image of its group, and starts it. */
export const reimage: StrategyRules = {
  ...restart,
  act: 'reimage',
  erasesDisks: true,
  // The provider does not report whether it has created the root disk again. So noderoll repeats an unfinished reimage.
  showsChange: false,
  recoveryOf: (member, options) =>
    restart.recoveryOf(member, { ...options, differs: options.differs || isUnfinished(member) }),
  refusals,
}

/** These servers keep a hash of the node's password, and reject the same name with another password. */
function refusals({ node }: Member): string[] {
  if (!/\+(k3s|rke2)/.test(node?.kubeletVersion ?? '')) return []
  return [
    'a reimage erases the node password of k3s and RKE2, so the node could not join again; remove machines.inPlace to replace the instances',
  ]
}

function isUnfinished({ node }: Member): boolean {
  return node !== null && (node.marks.acting !== null || node.marks.failure !== null)
}

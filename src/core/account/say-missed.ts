import { EXCLUDE_KEY } from '../goals/selection.js'
import { sayNames } from '../progress.js'
import type { NodeAccount } from './account.js'

/** Says why a job is not complete, and what to do. */
export function sayMissed(account: NodeAccount | undefined): string {
  if (account?.missed === undefined)
    return 'this rollout has not counted the nodes. Start it again, with rollout: true and current workers'
  const { count, names } = account.missed
  return (
    `${sayNames(names, undefined, count)} ${count === 1 ? 'is' : 'are'} out of date or not checked. ` +
    `Fix the cause, or leave a node out on purpose: with skipNodes (--skip-node), or the annotation ${EXCLUDE_KEY}=true`
  )
}

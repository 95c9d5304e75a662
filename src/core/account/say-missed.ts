import { EXCLUDE_KEY } from '../goals/selection.ts'
import type { DrainAccount } from '../model/node-drain.ts'
import { sayNames } from '../text/lists.ts'
import type { NodeAccount } from './account.ts'

/** Says why a job is not complete, and what to do. */
export function sayMissed(account: NodeAccount | undefined): string {
  if (account?.missed === undefined)
    return 'the nodes were not counted, because the final cleanup was interrupted, or the spec has rollout: false. Start the rollout again'
  const { count, names } = account.missed
  return (
    `${sayNames(names, undefined, count)} ${count === 1 ? 'is' : 'are'} out of date or not included. ` +
    `Fix the cause, or leave a node out on purpose: with skipNodes (--skip-node), or the annotation ${EXCLUDE_KEY}=true`
  )
}

/** Says why a job that has had no failure is not done. Null if it is. */
export function whyIncomplete({
  account,
  drain,
}: {
  readonly account?: NodeAccount
  readonly drain?: DrainAccount
}): string | null {
  if (drain?.doubts?.length) return `the old nodes are still needed: ${drain.doubts.map(({ why }) => why).join('; ')}`
  return account?.left ? sayMissed({ ...account, missed: account.left }) : null
}

import { styleText } from 'node:util'
import type { AccountReason, NodeAccount } from '../../core/account/account.ts'
import { sayAccount, sayAccountReason } from '../../core/account/say.ts'

/** `isShown` leaves out the reasons that another paragraph gives. */
export function accountLines(account: NodeAccount | undefined, isShown: (reason: AccountReason) => boolean): string[] {
  if (account === undefined) return []
  const reasons = account.reasons.filter(isShown).map((one) => styleText('yellow', `  ${sayAccountReason(one)}`))
  return [sayAccount(account), ...reasons]
}

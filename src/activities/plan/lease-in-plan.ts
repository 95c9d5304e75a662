import type { Finding } from '../../core/findings/finding.ts'
import { lockedBy, stateForTaker } from '../lease/take-lease.ts'
import type { PreviewInput } from './check-input.ts'

export async function lockRefusals({ step, lease }: PreviewInput): Promise<Finding[]> {
  const { holder } = lease.value
  return holder === null ? [] : lockedBy(lease.value, await stateForTaker(step, lease.value))
}

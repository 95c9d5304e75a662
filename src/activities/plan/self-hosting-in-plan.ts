import { outOfDate } from '../../core/choice/work.ts'
import { type Finding, refusalsFor } from '../../core/findings/finding.ts'
import { selfHostingProblems } from '../../core/safety/self-hosting.ts'
import { readSelfHosting } from '../cluster/self-hosting.ts'
import type { CheckInput } from './check-input.ts'

/** Returns why noderoll refuses to roll the cluster it runs in. Returns no reason if the spec sets `selfHosted`. */
export async function selfHostingRefusals({
  step,
  spec: { selfHosted, rollout, only },
  facts,
}: CheckInput): Promise<Finding[]> {
  if (selfHosted || !rollout) return []
  return refusalsFor(
    'selfHosted',
    selfHostingProblems(await readSelfHosting(step, facts), outOfDate({ ...facts, only })),
  )
}

import { endlessHarms } from '../forecast/endless-harm.ts'
import type { ImpactFacts } from '../forecast/impact-facts.ts'
import { dataAtRisk } from '../forecast/lost-files.ts'
import { withoutKind } from '../model/workload-state.ts'
import { CODES, type Found } from './report.ts'
import type { TwoDrains } from './two-drains.ts'

/** The forecast lets each pod go, as kubectl does. These facts have noderoll's defaults, which give up nothing. */
export function withDefaults(facts: ImpactFacts): ImpactFacts {
  return { ...facts, policy: { ...facts.policy, isUnavoidable: undefined } }
}

/** Asks the functions of the plan at which findings noderoll refuses to begin. */
export function withRefusals(found: readonly Found[], { noderoll, trial }: TwoDrains): Found[] {
  const facts = withDefaults(noderoll)
  // Each question looks at all pods, so it needs a finding that it can concern.
  const has = (codes: readonly string[]): boolean => found.some(({ code }) => codes.includes(code))
  const atRisk = has(['dataLeftBehind', 'emptyDirErased']) ? [...dataAtRisk(facts).keys()] : []
  const harms = has([...CODES.block, 'podNotRecreated']) ? endlessHarms(facts, trial) : []
  const refused = new Set([
    ...atRisk.flatMap((name) => [`dataLeftBehind ${name}`, `emptyDirErased ${name}`]),
    ...harms.map(
      ({ code, subject }) => `${code === 'podRefused' ? 'podWithoutController' : code} ${withoutKind(subject)}`,
    ),
  ])
  // A missing right leaves the answer open.
  const isRefused = ({ code, subject, noderoll: answer }: Found): boolean =>
    answer !== 'unknown' && refused.has(`${code} ${withoutKind(subject)}`)
  return found.map((one) => (isRefused(one) ? { ...one, noderoll: 'refuses' } : one))
}

import { type ObjectGate, resourceOf } from '../model/gate.ts'
import type { GateReading } from '../model/steering-state.ts'
import { counted, sayNames } from '../text/lists.ts'

/** What the expression of a gate says about one object. It contains no value of the object. */
export type ObjectResult =
  | { readonly kind: 'true' | 'false' }
  /** `why` completes "the object …". */
  | { readonly kind: 'unknown'; readonly why: string }

export type TestedObject = ObjectResult & { readonly name: string }

const MOST_NAMED = 3

/** A gate is true only if it selects an object, and its expression is true for all of them. */
export function judgeObjects({ name, objects }: ObjectGate, tested: readonly TestedObject[]): GateReading {
  const resource = resourceOf(objects)
  const failing = tested.flatMap((one) => (one.kind === 'false' ? one.name : []))
  if (failing.length > 0) {
    const count = `${failing.length} of ${tested.length} ${resource}`
    return { name, verdict: 'fail', why: `gate ${name} is false for ${count}: ${sayNames(failing, MOST_NAMED)}` }
  }
  const unknown = (why: string): GateReading => ({ name, verdict: 'unknown', why: `gate ${name} is unknown: ${why}` })
  if (tested.length === 0) return unknown(`it selects no ${resource}; check its namespace, name and labels`)
  const [first, ...others] = tested.filter((one) => one.kind === 'unknown')
  if (first === undefined)
    return { name, verdict: 'pass', why: `gate ${name} is true for ${tested.length} of ${tested.length} ${resource}` }
  const more = others.length === 0 ? '' : ` (and ${counted(others.length, 'more object')})`
  return unknown(`${first.name} ${first.why}${more}`)
}

import { type KnownChange, NO_CHANGE } from '../../core/change/known-change.ts'
import { START_STATE, type SteeringState } from '../../core/model/steering-state.ts'
import { type CarriedDisplay, Display } from './display.ts'
import { type CarriedFleet, Fleet } from './fleet.ts'
import { Requests } from './requests.ts'
import { RolloutChange } from './rollout-change.ts'
import { Steering } from './steering.ts'

/** The owners of a rollout's state. Other files read their fields, and change them only through methods. */
export interface RolloutState {
  readonly requests: Requests
  readonly change: RolloutChange
  readonly steering: Steering
  readonly fleet: Fleet
  readonly display: Display
}

/** The state for the next run. A missing field has its start value. */
export type Carried = Partial<
  Pick<Requests, 'paused' | 'cancel'> &
    KnownChange & { readonly steering: SteeringState } & CarriedFleet &
    CarriedDisplay
>

export function stateFrom(cluster: string, earlier: Carried): RolloutState {
  const { settling, accepted, ledger, groups } = { ...NO_CHANGE, ...earlier }
  const { pools, approvals, unfinished, waivedGates, ...watched } = earlier.steering ?? START_STATE
  const stages = { pools, approvals, unfinished, waivedGates }
  const requests = new Requests(earlier)
  const change = new RolloutChange({ settling, accepted, ledger, groups, steering: stages })
  const steering = new Steering(change, watched)
  const fleet = new Fleet(earlier, requests, () => display.show())
  const display: Display = new Display(cluster, earlier, { requests, fleet, steering })
  return { requests, change, steering, fleet, display }
}

/** Contains only names and counts, so that it stays small. */
export function carriedOf({ requests: { paused, cancel }, change, steering, fleet, display }: RolloutState): Carried {
  return { paused, cancel, ...change.known, steering: steering.state, ...fleet.carried(), ...display.carried() }
}

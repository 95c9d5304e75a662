import { withApproval, withQuestion } from '../../core/admission/approval.ts'
import type { SteeringFacts } from '../../core/admission/rule.ts'
import { withDonorTried } from '../../core/admission/soak.ts'
import type { KnownChange } from '../../core/change/known-change.ts'
import type { ObjectGate } from '../../core/model/gate.ts'
import type { SteeringPolicy } from '../../core/model/steering-policy.ts'
import {
  type Approval,
  type GateReading,
  type ObjectWatch,
  type PassedSoak,
  type Soak,
  START_STATE,
  type SteeringState,
} from '../../core/model/steering-state.ts'
import {
  type ReadingTimes,
  withNodeReturned,
  withReadings,
  withSlotTaken,
  withWatch,
} from '../../core/steering/object-watch.ts'
import {
  positionIn,
  withNodeDone,
  withPosition,
  withSoak,
  withSoakPassed,
  withStagesEnded,
} from '../../core/steering/stages.ts'
import type { RolloutChange } from './rollout-change.ts'

type Watched = Omit<SteeringState, keyof KnownChange['steering']>

/** What the admission watches: the soak, the open question, the windows and the gates. The change owns the stages. */
export class Steering {
  private readonly change: RolloutChange
  private watched: Watched

  constructor(change: RolloutChange, earlier: Watched) {
    this.change = change
    this.watched = earlier
  }

  get state(): SteeringState {
    return { ...this.watched, ...this.change.known.steering }
  }

  planWith(times: Pick<Watched, 'calendar'> & Partial<Pick<Watched, 'recordedSeconds'>>): void {
    this.watch(times)
  }

  /** `pool` is null if the latest choice takes no node out of service. */
  expectNodeOf(pool: string | null): void {
    this.watch({ nextPool: pool })
  }

  enterPool(pool: string, machines: number | undefined): void {
    this.advance(withPosition(this.state, pool, positionIn(this.state, pool, machines)), [pool])
  }

  announce(next: SteeringState['next']): void {
    this.watch({ next })
  }

  takeSlot(pool: string): void {
    this.watch({ ...withSlotTaken(this.state), nextPool: null, rollingPool: pool })
  }

  countNode(pool: string, seconds: number): void {
    this.advance(withNodeDone(this.state, pool, seconds), [pool])
  }

  nodeReturned(): void {
    this.watch(withNodeReturned(this.state, Date.now()))
  }

  endStages(policy: SteeringPolicy, hasNoNextNode: (pool: string) => boolean): void {
    this.advance(withStagesEnded(policy, this.state, hasNoNextNode), Object.keys(this.state.pools))
  }

  beginSoak(pool: string, seconds: number): void {
    this.watch(withSoak(this.state, pool, seconds))
  }

  soakChecked(soak: Soak): void {
    this.watch({ soak })
  }

  passSoak(policy: SteeringPolicy, pool: string, lastSoak: PassedSoak | undefined): void {
    this.advance(withSoakPassed(policy, withPosition(this.state, pool, { lastSoak }), pool), [pool])
  }

  beginDonor(pool: string): void {
    this.watch({ rollingPool: pool })
  }

  endDonor(tried: readonly string[]): void {
    this.watch(withDonorTried(this.state, tried, Date.now()))
  }

  askForApproval(facts: SteeringFacts, firstRunId: string): void {
    this.watch(withQuestion(facts, firstRunId))
  }

  /** `facts` are about a finished pool, and have its new position. */
  askForFinishedPool(facts: SteeringFacts & { readonly pool: string }, firstRunId: string): void {
    this.advance(withQuestion(facts, firstRunId), [facts.pool])
  }

  approve(approval: Approval): void {
    const { question } = this.watched
    if (question !== null) this.advance(withApproval(this.state, approval), [question.pool])
  }

  gatesRead(gates: readonly GateReading[], gatesDueMs: number = this.watched.gatesDueMs): void {
    this.watch({ gates, gatesDueMs })
  }

  expectOfObjects(expected: Pick<ObjectWatch, 'isDisturbed' | 'next'>): void {
    this.watch(withWatch(this.state, expected))
  }

  objectsRead(gates: readonly ObjectGate[], found: readonly GateReading[], times: ReadingTimes): void {
    this.watch(withReadings(this.state, gates, found, times))
  }

  /** From now on, the nodes of earlier attempts can be the cause of a failing gate. */
  afterSettling(): void {
    this.watch({ hasChanged: Object.keys(this.change.known.ledger.pools).length > 0, gatesDueMs: 0 })
  }

  turnBack(): void {
    const { recordedSeconds, measuredSeconds } = this.watched
    this.watched = { ...START_STATE, recordedSeconds, measuredSeconds }
  }

  private watch(changes: Partial<Watched>): void {
    this.watched = { ...this.watched, ...changes }
  }

  private advance(next: SteeringState, pools: readonly string[]): void {
    this.watch(next)
    for (const pool of pools)
      this.change.apply({ kind: 'staged', pool, position: positionIn(next, pool), approvals: next.approvals })
  }
}

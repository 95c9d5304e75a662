import { uuid4 } from '@temporalio/workflow'
import type { Cordoned } from '../../api/activities.ts'
import type { Intent } from '../../core/admission/rule.ts'
import { type Batch, sayBatch, takesDown } from '../../core/model/batch.ts'
import type { Rollout } from '../rollout.ts'
import { askAdmission } from '../steering/ask.ts'
import { SLACK_SECONDS, step, timedStep } from '../steps.ts'
import { asStepOf } from './step-failed.ts'

/** Nodes that share one preflight and one cordon, because each of these steps reads the whole cluster. */
export class Cohort {
  readonly batch: Batch
  readonly token = uuid4()
  /** Windows and gates do not apply to nodes that only return to service. */
  readonly intent: Intent
  private readonly rollout: Rollout
  private prepared: Promise<void> | null = null
  private checked: Promise<number> | null = null
  private cordoned: Promise<readonly Cordoned[]> | null = null

  constructor(batch: Batch, rollout: Rollout) {
    this.batch = batch
    this.intent = batch.nodes.some(takesDown) ? 'cordon' : 'begin'
    this.rollout = rollout
  }

  /** Runs the steps for its first node. The others share their result. */
  once(steps: () => Promise<void>): Promise<void> {
    this.prepared ??= steps()
    return this.prepared
  }

  /** Returns how many seconds the preflight has worked. */
  preflight(): Promise<number> {
    const { rollout } = this
    const summary = sayBatch(this.batch)
    const options = { summary, budgetSeconds: rollout.spec.limits.preflightSeconds + SLACK_SECONDS }
    this.checked ??= rollout.whileAdmitted('begin', async () => {
      const { workedSeconds } = await asStepOf(summary, 'preflight', timedStep('preflightBatch', options, this.input()))
      // Remove from `progress` what the preflight was waiting for.
      rollout.display.enter('rolling')
      if (this.intent === 'cordon') await askAdmission(rollout, 'cordon')
      return workedSeconds
    })
    return this.checked
  }

  /** Cohorts take turns, because each cordon counts the nodes in service first. */
  cordon(): Promise<readonly Cordoned[]> {
    const { rollout, token, batch } = this
    const summary = sayBatch(batch)
    this.cordoned ??= rollout.inTurn(() => {
      rollout.mustAdmit(this.intent)
      if (batch.again) rollout.fleet.tryAgain(batch)
      const input = { ...this.input(), target: rollout.spec.target, token }
      return rollout.whileAdmitted('takeDown', () =>
        asStepOf(summary, 'cordon', step('cordonNodes', { summary }, input)),
      )
    })
    return this.cordoned
  }

  private input() {
    const { batch } = this
    const { inFleet: fleet, id } = this.rollout
    const running = fleet.running.filter((other) => !batch.nodes.some(({ machineId }) => machineId === other.machineId))
    return { ...fleet, running, rollout: id, batch }
  }
}

/** Nodes that wait for new machines become ready at different times, so each of them goes alone. */
export function cohortsOf(batch: Batch, rollout: Rollout): Cohort[] {
  const goAlone = batch.nodes.some(({ surge }) => surge !== undefined)
  const groups = goAlone ? batch.nodes.map((node) => [node]) : [batch.nodes]
  return groups.map((nodes) => new Cohort({ ...batch, nodes }, rollout))
}

import { ActivityFailure } from '@temporalio/common'
import { CancellationScope, condition, setHandler, Trigger } from '@temporalio/workflow'
import type { RolloutId } from '../api/activities.js'
import { failedOf } from '../api/failures.js'
import { admissionQuery } from '../api/messages.js'
import type { Choice } from '../api/workloads.js'
import type { Held } from '../core/admission/rule.js'
import { type Batch, batchNodeName, type Skip } from '../core/choice/batch.js'
import { turnKindOf, whyNoProgress } from '../core/choice/loop-guard.js'
import type { RolloutSpec } from '../core/spec.js'
import { withNodeReturned } from '../core/steering/object-watch.js'
import { noteFailure } from './change/note-failure.js'
import { beginOwedSoak, finishMachines, passesChecks } from './change/prove.js'
import type { Control } from './control.js'
import { continueInNewRun, isHistoryLong } from './next-run.js'
import { cohortsOf } from './node/cohort.js'
import { RollingNode } from './node/rolling-node.js'
import { asStepOf, failureOf } from './node/step-failed.js'
import type { Ending } from './outcome.js'
import { rollNode } from './roll-node.js'
import { Rollout, Withdrawn } from './rollout.js'
import { askAdmission } from './steering/ask.js'
import { countInStage, isAdmitted, withinStage } from './steering/choice.js'
import { drainDonor } from './steering/drain-donor.js'
import { waitOnHold } from './steering/hold.js'
import { withSteering } from './steering/plan.js'
import { SLACK_SECONDS, step } from './steps.js'
import { activityFor } from './task-steps.js'
import { awaitRecovery, warnOfUntriedNodes } from './workloads/recovery.js'
import { takeBackUnfitNodes } from './workloads/take-back.js'

/** Rolls nodes until none is left or the admission says stop. Always waits for the nodes in progress. */
export async function rollNodes(spec: RolloutSpec, id: RolloutId, control: Control): Promise<Ending> {
  const rollout = new Rollout(spec, id, control)
  control.policy = spec.steering
  setHandler(admissionQuery, () => rollout.admission('takeDown'), {
    description: 'Only for noderoll itself: its activities ask whether they may still take a node out of service',
  })
  // Only the admission interrupts steps, so that a cancellation never leaves a machine off.
  rollout.cancelWith(CancellationScope.current())
  await CancellationScope.nonCancellable(() => new Scheduler(rollout).run())
  noteFailure(rollout)
  return rollout.ending
}

/** Keeps the slots of a rollout full. Wakes when a node ends, a command arrives or a hold expires. */
class Scheduler {
  private readonly rollout: Rollout
  private inProgress = 0
  private ended = 0
  /** A bug fails the workflow task at once. After a fix, Temporal continues the workflow where it stopped. */
  private readonly bug = new Trigger<never>()

  constructor(rollout: Rollout) {
    this.rollout = rollout
  }

  async run(): Promise<void> {
    await Promise.race([this.bug, this.keepSlotsFull()])
    await Promise.race([this.bug, this.untilIdle()])
    await takeBackUnfitNodes(this.rollout)
  }

  private async keepSlotsFull(): Promise<void> {
    const { rollout } = this
    await this.readPlan().catch((error: unknown) => this.failPlanning(error))
    for (;;) {
      const admission = await askAdmission(rollout, 'takeSlot')
      if (admission.kind !== 'hold') rollout.control.endHold()
      if (admission.kind === 'stop') return
      if (isHistoryLong(this.inProgress)) {
        await this.untilIdle()
        await this.storeChange()
        if (rollout.admission('begin').kind !== 'stop') await continueInNewRun(rollout.wholeSpec, rollout.control)
      } else if (admission.kind === 'hold') await this.hold(admission)
      else if ((await this.fillSlots()) === 'noneLeft') return
    }
  }

  /** Starts as many nodes as the limits allow, then waits until another choice could start more. */
  private async fillSlots(): Promise<'noneLeft' | 'chooseAgain'> {
    const { rollout, ended } = this
    const { control } = rollout
    const { maxUnavailable, maxSurge } = control.position
    const isOutdated = (): boolean =>
      !rollout.admits('begin') ||
      control.position.maxUnavailable !== maxUnavailable ||
      control.position.maxSurge !== maxSurge
    const choice = await this.choose()
    if (choice?.kind === 'done') return this.prove(choice)
    if (choice === null || !(await isAdmitted(rollout, choice)) || isOutdated()) return 'chooseAgain'
    const next = withinStage(rollout, choice, this.inProgress)
    rollout.workloads.hear(next.workloads, next.kind === 'batch' ? next.batch.pool : undefined)
    switch (next.kind) {
      case 'batch':
        this.start(next.batch)
        await (next.batch.overlaps ? this.untilSlotIsFree(ended, isOutdated) : this.untilIdle())
        return 'chooseAgain'
      case 'full':
        if (next.workloads?.awaited.length) await awaitRecovery(rollout, next.workloads.awaited)
        else if (next.until === 'oneEnds') await this.untilSlotIsFree(ended, isOutdated)
        else await condition(() => this.inProgress === 0 || isOutdated())
        return 'chooseAgain'
      default:
        throw new Error(`this worker does not know the answer "${next.kind}" of chooseNodes; upgrade the worker`)
    }
  }

  /**
   * No selected node is left. A rollout that has inherited a change comes here twice: first it settles what that change
   * has reached, and only then does it select the other nodes.
   */
  private async prove(choice: Extract<Choice, { kind: 'done' }>): Promise<'noneLeft' | 'chooseAgain'> {
    const { rollout } = this
    const { control } = rollout
    rollout.workloads.hear(choice.workloads)
    if (!rollout.admits('begin')) return 'chooseAgain'
    const owed = await finishMachines(rollout)
    if (owed === null) return 'chooseAgain'
    await this.storeChange()
    beginOwedSoak(rollout)
    if (!(await isAdmitted(rollout, choice)) || control.settling?.soaks.length) return 'chooseAgain'
    this.failQuarantined(choice.blocked ?? [])
    if (!(await passesChecks(rollout, owed))) return 'chooseAgain'
    if (control.settling === null) {
      const { isComplete, leavesOnlySkipped = false } = owed
      control.proof = { isComplete, leavesOnlySkipped }
      if (!isComplete && !leavesOnlySkipped && !rollout.spec.job?.undo) warnOfUntriedNodes(control)
      return 'noneLeft'
    }
    control.settling = null
    control.steering = { ...control.steering, hasChanged: Object.keys(control.ledger.pools).length > 0, gatesDueMs: 0 }
    control.changeLog.add({ kind: 'settled' })
    await this.storeChange()
    return 'chooseAgain'
  }

  private async storeChange(): Promise<void> {
    const { rollout } = this
    const stored = asStepOf(rollout.control.cluster, 'plan', rollout.storeChange())
    await stored.catch((error: unknown) => rollout.fail({ ...failureOf(error), outcome: 'stopped' }))
  }

  /**
   * A pause does not delay the plan, because `setMaxUnavailable` needs its pools. The plan covers the whole rollout,
   * even if the rollout first settles an inherited change.
   */
  private async readPlan(): Promise<void> {
    const { wholeSpec: spec, control } = this.rollout
    const options = { summary: 'plan the whole rollout', budgetSeconds: spec.limits.preflightSeconds + SLACK_SECONDS }
    const read = () => step(activityFor(spec, 'readPlan'), options, { spec })
    control.follow(
      control.plan ?? withSteering(await this.rollout.whileAdmitted('takeDown', read), control.steeringPlan),
    )
  }

  private failPlanning(error: unknown): null {
    if (error instanceof Withdrawn) return null
    if (!(error instanceof ActivityFailure)) throw error
    const failed = failedOf(error, 'the choice of the next nodes')
    this.rollout.fail({ ...failed, node: this.rollout.spec.target.cluster, step: 'plan', outcome: 'untouched' })
    return null
  }

  /** Returns null if the choice was interrupted or has failed. */
  private async choose(): Promise<Choice | null> {
    const { rollout } = this
    const { spec, control } = rollout
    const budgetSeconds = spec.limits.preflightSeconds + SLACK_SECONDS
    try {
      return await rollout.whileAdmitted('begin', async () => {
        control.enter(this.inProgress === 0 ? 'waiting' : 'rolling')
        const summary = `choose the next nodes (${control.done.count} done so far)`
        const input = { ...rollout.fleet, rollout: rollout.id, disturbance: rollout.workloads.disturbance }
        const activity = activityFor(spec, 'chooseNodes')
        const next = await step(activity, { summary, budgetSeconds }, { ...input, takesTurns: true })
        control.look(next.view)
        rollout.isRepairing = control.settling?.hasFailed === true && next.kind !== 'done'
        return next
      })
    } catch (error) {
      return this.failPlanning(error)
    }
  }

  private start(batch: Batch): void {
    const { rollout } = this
    const { control } = rollout
    for (const node of batch.nodes) {
      const message = whyNoProgress(control.turns, node)
      if (message === null) continue
      rollout.fail({ node: batchNodeName(node), message, step: 'plan', type: 'NodeChanged', outcome: 'untouched' })
      return
    }
    control.begin(batch)
    // The baselines are then stored during the preflight. Each node waits for this write, or repeats it if it has failed.
    rollout.storeChange().catch(() => undefined)
    for (const cohort of cohortsOf(batch, rollout))
      for (const node of cohort.batch.nodes) this.roll(new RollingNode(node, cohort, rollout)).catch(this.bug.reject)
  }

  private async roll(node: RollingNode): Promise<void> {
    const { control } = this.rollout
    this.inProgress++
    const end = await rollNode(node)
    if (end === 'done') this.rollout.workloads.changed(node.job, node.chosenAtMs)
    if (end === 'done') countInStage(node)
    this.rollout.workloads.ended(node.job)
    this.inProgress--
    this.ended++
    // A node that the admission held back has not had its turn.
    if (end === 'unchanged' && !this.rollout.admits(node.cohort.intent)) return
    control.steering = withNodeReturned(control.steering, Date.now())
    control.countTurn(end === 'done' ? turnKindOf(node.job.node) : 'none', node.job.node)
  }

  private async hold(held: Held): Promise<void> {
    const { ended, rollout } = this
    const { approvals, soak } = rollout.control.steering
    const donor = soak?.donors?.next
    if (donor && held.by === 'soak' && this.inProgress === 0) return drainDonor(rollout, donor)
    // A hold can be long, and a terminate must not lose an approval. The next node repeats a write that has failed.
    await rollout.untilStored().catch((error: unknown) => {
      if (!(error instanceof ActivityFailure || error instanceof Withdrawn)) throw error
    })
    const hasNews = (): boolean => this.ended > ended || rollout.control.steering.approvals !== approvals
    await waitOnHold(rollout, held, () => hasNews() || isHistoryLong(this.inProgress))
  }

  /** `endedBefore` is the count that the last choice knew. Nodes that ended during that choice free their slots too. */
  private async untilSlotIsFree(endedBefore: number, isOutdated: () => boolean): Promise<void> {
    const haveEnded = (count: number): boolean =>
      this.ended - endedBefore >= count || this.inProgress === 0 || isOutdated()
    await condition(() => haveEnded(1))
    // Each choice reads all machines. With many nodes in progress, wait a moment, so that one choice fills more slots.
    const tenth = this.inProgress / 10
    if (!haveEnded(tenth)) await condition(() => haveEnded(tenth), '3 seconds')
    // A group cannot grow during a deletion, nor while it creates machines. So free slots wait, and fill together.
    await condition(() => !this.rollout.control.nodes.isDeleting || isOutdated())
    // A preflight would take the nodes of a later choice for broken nodes, and wait for them.
    await condition(() => !this.rollout.control.nodes.isCordoning)
  }

  private untilIdle(): Promise<void> {
    return condition(() => this.inProgress === 0)
  }

  private failQuarantined(blocked: readonly Skip[]): void {
    for (const { name: node, why } of blocked) {
      const message = `${node} is ${why}`
      this.rollout.fail({ node, step: 'drain', type: 'DrainBlocked', message, outcome: 'quarantined' })
    }
  }
}

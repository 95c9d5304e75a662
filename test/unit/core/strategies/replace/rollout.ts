import type { GroupRecord } from '../../../../../src/core/model/record.ts'
import { withoutWrite, withRemoval } from '../../../../../src/core/strategies/replace/group-record.ts'
import { nextCapacity } from '../../../../../src/core/strategies/replace/next-capacity.ts'
import { nextReplacements } from '../../../../../src/core/strategies/replace/next-replacements.ts'
import {
  mustWaitForSpare,
  type ReplacePool,
  type Replacing,
  whyNotReplaced,
} from '../../../../../src/core/strategies/replace/replace-pool.ts'
import { type SurgeBounds, surgeBounds } from '../../../../../src/core/strategies/replace/surge-bounds.ts'
import { surplusOf } from '../../../../../src/core/strategies/replace/surplus.ts'
import { type Behaviour, Platform } from './platform.ts'

export interface Story extends Behaviour {
  readonly machines: number
  /** Surplus machines of an earlier rollout that was interrupted. */
  readonly spares: number
  readonly surge: number
  readonly unavailable: number
  /** True if the worker is killed at random points. */
  readonly isKilled: boolean
  /** True if other clients change the capacity only when noderoll can know what they changed. */
  readonly isClear: boolean
  /** Random numbers that select what happens next. After the last one, the rollout continues without disturbance. */
  readonly choices: readonly number[]
}

/** Where an attempt pauses. If the worker is killed at `write` or `deletion`, its request can still arrive later. */
type Pause = 'decision' | 'write' | 'deletion' | 'wait'
type Attempt = Generator<Pause, boolean>
type Stage = 'add' | 'cordon' | 'drain' | 'delete' | 'refill'

interface Job extends Replacing {
  stage: Stage
  attempt: Attempt | null
  pause: Pause | null
}

const STAGES: readonly Stage[] = ['add', 'cordon', 'drain', 'delete', 'refill']

/** Simulates a rollout. Like the workflow, follows noderoll's decisions until no old machine is left. */
export class Rollout {
  readonly platform: Platform
  /** The largest allowed error of the final capacity. Changes that noderoll cannot interpret increase it. */
  unclear = 0
  isStopped = false
  private record: GroupRecord | null = null
  private revision = 0
  private isAdjusting = false
  private jobs: Job[] = []
  private late: Attempt[] = []
  /** Changes by other clients that noderoll has not read yet. */
  private unseen: number[] = []
  private readonly story: Story

  constructor(story: Story) {
    this.story = story
    this.platform = new Platform(story.machines, story.spares, story)
    const capacity = story.machines + story.spares
    const machines = this.platform.old
    if (story.spares > 0) this.record = { wanted: story.machines, capacity, writes: [], removing: [], machines }
  }

  /** Runs the whole rollout. Throws an error if it does not end. */
  run(): void {
    while (!finish(this.adjust([]))) this.platform.turn(0)
    for (const choice of this.story.choices) this.disturb(choice % 16, Math.floor(choice / 16))
    for (const attempt of this.late) attempt.next()
    let rounds = 0
    for (let idle = 0; this.jobs.length > 0 || this.plan(); rounds++) {
      const before = this.snapshot()
      this.round()
      idle = this.snapshot() === before ? idle + 1 : 0
      if (idle === 10) this.stop()
      if (rounds === 2_000) throw new Error(`the rollout does not end: ${before}`)
    }
    while (!finish(this.release())) {
      this.platform.turn(0)
      if (rounds++ === 4_000) throw new Error(`the release does not end: ${this.snapshot()}`)
    }
  }

  private disturb(kind: number, choice: number): void {
    this.plan()
    const job = this.jobs[choice % this.jobs.length]
    if (kind < 8 && job !== undefined) this.step(job)
    else if (kind < 12) this.platform.turn(choice)
    else if (kind === 12) this.change([1, -1, 2, -2][choice % 4] ?? 1)
    else if (kind === 13) this.platform.break(this.platform.old[choice % this.platform.old.length] ?? '')
    else if (kind === 14 && this.story.isKilled && job !== undefined) this.kill(job)
    else this.late.splice(0, 1)[0]?.next()
  }

  private round(): void {
    this.plan()
    for (const job of this.jobs) this.step(job)
    for (let events = 0; events < 3; events++) this.platform.turn(events)
  }

  private snapshot(): string {
    const jobs = this.jobs.map(({ machineId, stage, surge }) => `${machineId} ${surge} ${stage}`)
    return JSON.stringify([jobs, this.platform.read(), this.platform.ready, this.record])
  }

  /** Starts replacements for all free slots. Returns false if nothing is left to replace. */
  private plan(): boolean {
    if (this.isStopped) return false
    const next = nextReplacements(this.pool)
    for (const { member, surge } of next) {
      const stage = surge ? 'add' : 'cordon'
      this.jobs.push({ machineId: member.machine.id, surge, stage, attempt: null, pause: null })
    }
    return this.platform.old.length > 0
  }

  private get bounds(): SurgeBounds {
    const { surge, unavailable } = this.story
    const limits = { maxSurge: { count: surge }, maxUnavailable: { count: unavailable } }
    return surgeBounds({ name: 'worker', limits }, this.record?.wanted ?? 0)
  }

  private get pool(): ReplacePool {
    const { members, old } = this.platform
    const isWaiting = (id: string) => old.includes(id) && !this.jobs.some(({ machineId }) => machineId === id)
    const waiting = members.filter(({ machine }) => isWaiting(machine.id))
    return { members, old: waiting, running: this.jobs, bounds: this.bounds }
  }

  private step(job: Job): void {
    job.attempt ??= this[job.stage](job)
    const { done, value } = job.attempt.next()
    if (!done) {
      job.pause = value
      return
    }
    job.attempt = null
    job.pause = null
    const next = STAGES[STAGES.indexOf(job.stage) + 1]
    // If noderoll may not cordon the node yet, the job ends. If this job has added a machine, it tries again instead.
    const isOver = value ? next === undefined : job.stage === 'cordon' && !job.surge
    if (isOver) this.jobs = this.jobs.filter((one) => one !== job)
    else if (value && next !== undefined) job.stage = next
  }

  private kill(job: Job): void {
    if (job.attempt !== null && (job.pause === 'write' || job.pause === 'deletion')) this.late.push(job.attempt)
    if (job.pause === 'write' || job.pause === 'decision') this.isAdjusting = false
    job.attempt = null
    job.pause = null
  }

  /** Ends the rollout after a failure. Deletions in progress continue. */
  private stop(): void {
    this.isStopped = true
    this.isAdjusting = false
    for (const { machineId, stage } of this.jobs) if (stage === 'drain') this.platform.cordon(machineId, false)
    this.jobs = this.jobs.filter(({ stage }) => stage === 'delete')
  }

  private *add(): Attempt {
    return yield* this.adjust([...this.jobs])
  }

  private *refill({ machineId }: Job): Attempt {
    if (whyNotReplaced(machineId, this.pool) === null) return true
    yield* this.adjust([...this.jobs])
    return false
  }

  private *cordon({ machineId, surge }: Job): Attempt {
    // Another client may have removed the spare.
    if (surge) yield* this.adjust([...this.jobs])
    const leaving = this.platform.members.filter(({ machine }) => machine.id === machineId)
    if (mustWaitForSpare(leaving, this.pool) !== null) return false
    const wasReady = this.platform.ready.includes(machineId)
    this.platform.cordon(machineId, true)
    if (wasReady) this.checkReady()
    return true
  }

  private *drain({ machineId }: Job): Attempt {
    yield 'wait'
    this.platform.drain(machineId)
    return true
  }

  private *delete({ machineId }: Job): Attempt {
    if (!this.isPresent(machineId)) return true
    if (this.unseen.length > 0) {
      // After the deletion, a higher capacity can have two causes: another client raised it, or an autoscaler created
      // the deleted machine again.
      if (this.story.isClear) {
        yield* this.adjust([...this.jobs])
        return false
      }
      this.unclear += this.unseen.reduce((sum, by) => sum + Math.abs(by), 0)
    }
    this.store(withRemoval(this.stored, machineId))
    yield 'deletion'
    this.platform.remove(machineId)
    while (this.isPresent(machineId)) yield 'wait'
    return true
  }

  /** Returns true if the capacity is right. */
  private *adjust(running: readonly Replacing[]): Attempt {
    // Only one step at a time may change the capacity. Otherwise, noderoll's steps could conflict with each other.
    if (this.isAdjusting) return false
    this.isAdjusting = true
    const isEnough = yield* this.adjustAlone(running)
    this.isAdjusting = false
    return isEnough
  }

  private *adjustAlone(running: readonly Replacing[]): Attempt {
    const { record, revision } = this
    yield 'decision'
    const group = this.platform.read()
    const seen = this.unseen.length
    const next = nextCapacity(record, group, running, record === null ? 0 : this.bounds.surge)
    if (next.kind === 'wait') return false
    yield 'decision'
    if (revision !== this.revision) return false
    this.store(next.record)
    this.unseen.splice(0, seen)
    if (next.kind === 'enough') return true
    yield 'write'
    const { capacity, version } = next.write
    const most = this.platform.wanted + this.story.surge + this.unclear
    const isAccepted = this.platform.setCapacity(version, capacity)
    if (isAccepted && capacity > Math.max(most, group.capacity))
      this.platform.wrongs.push(`noderoll wrote the capacity ${capacity}, but the maximum is ${most}`)
    yield 'decision'
    if (!isAccepted) this.store(withoutWrite(this.stored, next.write))
    return false
  }

  private *release(): Attempt {
    if (this.stored.removing.some((id) => this.isPresent(id)) || !(yield* this.adjust([]))) return false
    const { remove } = surplusOf(this.stored, this.platform.members)
    for (const { machine } of remove) {
      this.store(withRemoval(this.stored, machine.id))
      this.platform.cordon(machine.id, true)
      this.platform.drain(machine.id)
      this.platform.remove(machine.id)
    }
    return remove.length === 0
  }

  /** Another client changes the capacity. */
  private change(by: number): void {
    if (this.platform.target + by < 1) return
    if (this.isUnclear(by)) {
      if (this.story.isClear) return
      this.unclear += Math.abs(by)
    }
    this.platform.change(by)
    this.unseen.push(by)
  }

  /** True if noderoll cannot know for sure what this change means. */
  private isUnclear(by: number): boolean {
    const { wanted, capacity, writes, removing } = this.stored
    // If the platform cannot create a machine, the capacity is higher than the number of machines. A deletion has the
    // same effect.
    if (this.story.creations.includes('impossible')) return true
    // Two changes between two reads can cancel each other out.
    if (this.unseen.some((other) => other > 0 !== by > 0)) return true
    // After a kill, noderoll does not know whether the provider has accepted its write.
    if (this.story.isKilled && (writes.length > 0 || this.isAdjusting)) return true
    if (writes.length > 0 && removing.length > 0) return true
    // noderoll expects a lower capacity as soon as it has stored a deletion, even if the deletion has not begun.
    if (removing.some((id) => this.isPresent(id) && !this.platform.isDeleting(id))) return true
    // An autoscaler can replace a deleted machine at the same time, which hides the other client's decrease.
    if (by < 0 && this.story.restores && capacity < wanted) return true
    // A lower capacity can also mean that a write has not arrived yet, or that a deletion is complete.
    return by < 0 && writes.length + removing.length > 0
  }

  private checkReady(): void {
    const { ready, old, wanted } = this.platform
    const isOurs = (id: string) => this.jobs.some(({ machineId }) => machineId === id)
    const broken = old.filter((id) => !ready.includes(id) && !isOurs(id))
    const unseen = this.unseen.reduce((sum, by) => sum + Math.max(0, by), 0)
    const least = wanted - unseen - this.unclear - this.story.unavailable - broken.length
    if (ready.length < least)
      this.platform.wrongs.push(`noderoll left ${ready.length} Ready nodes, but the minimum is ${least}`)
  }

  private get stored(): GroupRecord {
    if (this.record === null) throw new Error('noderoll has stored nothing yet')
    return this.record
  }

  private store(record: GroupRecord): void {
    if (JSON.stringify(record) !== JSON.stringify(this.record)) this.revision++
    this.record = record
  }

  private isPresent(id: string): boolean {
    return this.platform.read().machineIds.includes(id)
  }
}

/** Runs an attempt without interruption. */
function finish(attempt: Attempt): boolean {
  for (;;) {
    const { done, value } = attempt.next()
    if (done) return value
  }
}

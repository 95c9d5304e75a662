import { CancellationScope } from '@temporalio/workflow'
import type { InCluster } from '../../api/activities.js'
import type { ChangeEvent } from '../../core/change/events.js'
import type { SteeringState } from '../../core/steering/state.js'
import { step } from '../steps.js'

/** Collects what a rollout tells its open changes. Nodes share one write at a time, because all use one ConfigMap. */
export class ChangeLog {
  private readonly steering: () => SteeringState
  private events: ChangeEvent[] = []
  private writing: Promise<void> | null = null
  private notedPools: SteeringState['pools'] = {}

  constructor(steering: () => SteeringState) {
    this.steering = steering
  }

  /** The events that are not stored yet, in order. */
  get pending(): readonly ChangeEvent[] {
    this.notePositions()
    return this.events
  }

  /** The next `store`, or the final cleanup, writes the event. */
  add(event: ChangeEvent): void {
    this.notePositions()
    this.events = [...this.events, event]
  }

  /** Returns when all events so far are in the ConfigMap. A cancellation does not interrupt it. */
  async store(cluster: InCluster): Promise<void> {
    const last = this.pending.at(-1)
    while (last !== undefined && this.events.includes(last)) {
      this.writing ??= this.write(cluster).finally(() => {
        this.writing = null
      })
      await this.writing
    }
  }

  private async write(cluster: InCluster): Promise<void> {
    const { events } = this
    const options = { summary: [...new Set(events.map(({ kind }) => kind))].join(', ') }
    await CancellationScope.nonCancellable(() => step('recordChange', options, { ...cluster, events }))
    this.events = this.events.slice(events.length)
  }

  /** The open change counts the nodes of a stage itself, so `done` needs no event. */
  private notePositions(): void {
    const { pools, approvals } = this.steering()
    for (const [pool, position] of Object.entries(pools)) {
      const { index, soaked, isApproved } = this.notedPools[pool] ?? {}
      if (index === position.index && soaked === position.soaked && isApproved === position.isApproved) continue
      this.events = [...this.events, { kind: 'staged', pool, position, approvals }]
    }
    this.notedPools = pools
  }
}

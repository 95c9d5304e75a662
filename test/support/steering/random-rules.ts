import type { WorkflowHandle } from '@temporalio/client'
import { tsToMs } from '@temporalio/common/time'
import * as fc from 'fast-check'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { Receiver } from '../endpoints/receiver.ts'
import { isCordoned } from '../rollout/batch-nodes.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { waitUntil } from '../wait.ts'

const RULES = fc.subarray(['soak', 'approval', 'gate', 'hooks'], { minLength: 3 })

/** Every second case has rules. Only every fourth has the window, because it ends a rollout after its first node. */
export async function sampleRules(seed: number, numRuns: number): Promise<string[][]> {
  const sets = await fc.sample(fc.noBias(RULES), { seed, numRuns })
  return sets.map((rules, at) => [[], [...rules, 'window'], [], rules][at % 4] ?? [])
}

const SOAK_MS = 1_000

/** Puts rules after the first node of a rollout, plays its operator, and finds what the rules should have prevented. */
export class RandomRules {
  /** The window never opens, so the operator cancels a rollout that waits for it. */
  hasCancelled = false
  private isGateKnown = true
  private readonly seen: string[] = []
  private readonly rules: readonly string[]
  private readonly receiver: Receiver

  constructor(rules: readonly string[], receiver: Receiver) {
    this.rules = rules
    this.receiver = receiver
    receiver.calls.length = 0
    receiver.answer = () => {
      const data = { resultType: 'scalar', result: [0, this.isGateKnown ? '0' : 'NaN'] }
      return { status: 200, body: { status: 'success', data } }
    }
  }

  get spec(): Partial<RolloutRequest> {
    if (this.rules.length === 0) return {}
    const start = new Date(Date.now() + 12 * 3_600_000).toISOString().slice(11, 16)
    const canary = { nodes: 1, ignoreWindows: true, soak: this.has('soak') ? SOAK_MS / 1000 : 0 }
    return {
      checkInterval: '1s',
      stages: [canary, { approval: this.has('approval') }],
      ...(this.has('window') && { windows: [{ start, duration: '1h', timeZone: 'UTC' }] }),
      ...(this.has('gate') && { gates: [{ name: 'errors', endpoint: 'metrics', query: 'errors', max: 0 }] }),
      ...(this.has('hooks') && { hooks: { beforeDrain: 'hook', afterVerify: 'hook' } }),
    }
  }

  /** The gate stays unknown until the rollout rests. If it delayed the return of a node, the rollout would hang. */
  nodeGoesDown(): void {
    this.isGateKnown = false
  }

  async operate(bed: RolloutBed, handle: WorkflowHandle, hasEnded: () => boolean): Promise<void> {
    if (this.rules.length === 0) return
    const act = async (): Promise<boolean> => {
      if (hasEnded()) return true
      const { hold, phase } = await handle.query<Progress>('progress')
      if (phase !== 'waiting' || !hold) return false
      const lasts = hold.kind === 'approval' || hold.kind === 'window'
      if (lasts && (await bed.nodes()).some(isCordoned)) this.seen.push(`a cordon during: ${hold.reason}`)
      this.isGateKnown ||= hold.reason.includes('is unknown')
      this.hasCancelled ||= hold.kind === 'window'
      if (hold.kind === 'window') await handle.signal('cancel', { now: false })
      if (hold.kind === 'approval') await handle.executeUpdate('approve', { args: [{ stage: hold.stage, by: 'ops' }] })
      return false
    }
    await waitUntil(act, { for: 'the end of the rollout', everyMs: 500, timeoutMs: 450_000 })
  }

  async violations(handle: WorkflowHandle): Promise<string[]> {
    const ids = this.receiver.calls.map(({ id }) => id)
    const unfinished = ids.filter((id) => !ids.includes(id.replace('beforeDrain', 'afterVerify')))
    return [...this.seen, ...unfinished.map((id) => `no second hook for ${id}`), ...(await this.earlyCordons(handle))]
  }

  private async earlyCordons(handle: WorkflowHandle): Promise<string[]> {
    const early: string[] = []
    const machines = new Set<string>()
    /** The verdict before each workflow task. A task can order a cordon before it handles a new reading. */
    const passes = [false]
    let [isPassing, isApproved, soakEndMs] = [false, false, Number.POSITIVE_INFINITY]
    let taskMs = 0
    for (const event of (await handle.fetchHistory()).events ?? []) {
      const { activityType, input } = event.activityTaskScheduledEventAttributes ?? {}
      const verdict = /"verdict":"(\w+)"/.exec(textOf(event.activityTaskCompletedEventAttributes?.result))?.[1]
      if (verdict !== undefined) isPassing = verdict === 'pass'
      if (event.workflowTaskStartedEventAttributes) taskMs = tsToMs(event.eventTime)
      if (event.workflowTaskCompletedEventAttributes) passes.push(isPassing)
      isApproved ||= Boolean(event.workflowExecutionUpdateAcceptedEventAttributes)
      if (activityType?.name === 'checkSoak') soakEndMs = Math.min(soakEndMs, taskMs + SOAK_MS)
      if (activityType?.name !== 'cordonNodes') continue
      for (const { machineId } of JSON.parse(textOf(input)).batch.nodes) machines.add(machineId)
      const afterCanary = machines.size > 1 && { soak: taskMs < soakEndMs, approval: !isApproved, window: true }
      const holds = Object.entries({ gate: !passes.slice(-2).includes(true), ...afterCanary })
      for (const [rule, isHeld] of holds) if (isHeld && this.has(rule)) early.push(`${rule} at event ${event.eventId}`)
    }
    return early
  }

  private has(rule: string): boolean {
    return this.rules.includes(rule)
  }
}

function textOf(value?: { payloads?: { data?: Uint8Array | null }[] | null } | null): string {
  return Buffer.from(value?.payloads?.[0]?.data ?? []).toString()
}

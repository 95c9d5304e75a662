import type { WorkflowHandle } from '@temporalio/client'
import type { LoadedDataConverter, Payload } from '@temporalio/common'
import type { PlanReport } from '../../api/activities.ts'
import type { RolloutResult } from '../../api/results.ts'
import { KINDS } from '../../core/description/describe.ts'
import { withHarm } from '../../core/findings/effects.ts'
import { isRefusal, sayFinding } from '../../core/findings/finding.ts'
import { type BatchNode, batchNodeName, leftToRoll } from '../../core/model/batch.ts'
import type { Progress } from '../../core/model/progress.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { stopOfCancel } from '../../core/monitoring/end-story.ts'
import { nextSteps } from '../../core/remedies/again.ts'
import { nodeStories, reportedStep } from '../../core/report/node-stories.ts'
import type { RecordedStep, ReportedCommand, ReportedHold, RolloutReport } from '../../core/report/report.ts'
import { type Cleanup, wholeCluster } from '../../core/report/whole-cluster.ts'
import type { SamePackages } from '../../core/tasks/effect.ts'
import { sayReasons } from '../../core/text/lists.ts'
import { asResult } from '../temporal-error.ts'
import { type StoredPlan, todaysName, todaysPlan, todaysSteps } from './older-history.ts'

export type HistoryEvent = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>[number]
type Open<T> = { -readonly [K in keyof T]: T[K] }
type Payloads = { readonly payloads?: readonly Payload[] | null } | null | undefined
type Converter = Pick<LoadedDataConverter, 'payloadCodecs' | 'payloadConverter'>

/** The fields in which activities name their nodes. */
interface StepInput {
  readonly node?: BatchNode
  readonly batch?: { readonly nodes: readonly BatchNode[] }
  readonly jobs?: readonly { readonly node: BatchNode }[]
  readonly peers?: unknown
  readonly spec?: Pick<RolloutSpec, 'job'> | null
  readonly nodeName?: string
  readonly data?: { readonly node?: string }
}

/** Collects the steps, holds and commands from the events of a rollout. Add its runs from first to last. */
export class HistoryLog {
  readonly #converter: Converter
  readonly #steps: Open<RecordedStep>[] = []
  readonly #running = new Map<string, Open<RecordedStep>>()
  readonly #holds: Open<ReportedHold>[] = []
  readonly #commands: ReportedCommand[] = []
  readonly #updates = new Map<string, ReportedCommand>()
  readonly #nodesByName = new Map<string | undefined, BatchNode>()
  #plan: StoredPlan | undefined
  #earlier: readonly SamePackages[] = []
  #cleanup: Cleanup | undefined
  #isUndo = false
  #start = ''
  /** The time of the newest event. */
  #at = ''
  #outcome: RolloutReport['outcome'] = 'running'
  #result: RolloutResult | null = null
  #error: string | null = null

  constructor(converter: Converter) {
    this.#converter = converter
  }

  async addRun(events: readonly HistoryEvent[]): Promise<void> {
    for (const event of events) {
      const { seconds, nanos } = event.eventTime ?? {}
      this.#at = new Date(Number(seconds) * 1000 + (nanos ?? 0) / 1e6).toISOString()
      this.#start ||= this.#at
      await this.#addStep(event)
      await this.#addCommand(event)
      await this.#addHold(event)
      await this.#addEnd(event)
    }
  }

  get plan(): PlanReport | null {
    const [node] = this.#nodesByName.values()
    return this.#plan ? todaysPlan(this.#plan, KINDS[node?.strategy ?? 'restart']) : null
  }

  /** What the query `progress` would answer, as far as the history has it. */
  progress(cluster: string): Progress {
    const {
      outcome,
      pools = [],
      done = { count: 0, names: [] },
      skipped = [],
      warnings = [],
      lastError,
    } = this.#result ?? {}
    const [isOpen, change] = [this.#outcome === 'running', this.plan?.change]
    return {
      ...{ cluster, pools, done, skipped, notes: warnings, ...(change && { change }) },
      phase: isOpen ? 'waiting' : 'ended',
      ...(!isOpen && { outcome: outcome ?? (this.#outcome === 'cancelled' ? 'cancelled' : 'failed') }),
      ...{ paused: false, cancelRequested: 'no', batch: null, nodes: [], toGo: leftToRoll(pools), expectedEnd: null },
      waitsFor: isOpen ? ['a worker of this version, which finishes the nodes in progress'] : [],
      startedAt: this.#start,
      lastError: lastError ?? this.#error,
      ...((outcome ?? this.#outcome) === 'cancelled' && { lastErrorKind: 'cancel' }),
    }
  }

  summary(now: string): Omit<RolloutReport, 'cluster' | 'workflowId' | 'runIds' | 'isComplete'> {
    const isRunning = this.#outcome === 'running'
    const end = isRunning && now > this.#at ? now : this.#at
    const steps = this.#steps.flatMap((step) => todaysSteps({ ...step, end: step.end || end }))
    const {
      warnings = [],
      skipped = [],
      leftCordoned = [],
      accepted,
      account,
      drain,
      applications,
    } = this.#result ?? {}
    const change = this.#result?.change ?? this.#plan?.change
    const dataLoss = withHarm(this.#plan?.findings ?? [], 'data').filter((one) => !isRefusal(one))
    return {
      ...(change && { change }),
      ...(account && { account }),
      ...(drain && { drain }),
      ...(applications && { applications }),
      ...(this.#result?.changedNodes && { changedNodes: this.#result.changedNodes }),
      ...(dataLoss.length > 0 && { plannedDataLoss: dataLoss.map(sayFinding) }),
      outcome: this.#outcome,
      start: this.#start,
      end,
      error: this.#error,
      ...(this.#result?.failed?.length && { failed: this.#result.failed, remedies: nextSteps(this.#result) }),
      warnings: [
        ...leftCordoned.map(({ name, why }) => `${name} stays cordoned: ${why}`),
        ...skipped.map(({ name, why }) => `skipped ${name}: ${why}`),
        ...warnings,
      ],
      ...(accepted && { accepted }),
      commands: this.#commands,
      holds: this.#holds.map((hold) => ({ ...hold, end: hold.end || end })),
      ...wholeCluster(nodeStories(steps, isRunning), this.#earlier, this.#cleanup),
      steps: steps.filter(({ nodes }) => nodes.length === 0).map(reportedStep),
      ...(this.#result?.undone && { undone: this.#result.undone }),
      ...(this.#result?.outcome === 'cancelled' && { remedies: stopOfCancel(this.#result).remedies }),
    }
  }

  async #addStep(event: HistoryEvent): Promise<void> {
    const scheduled = event.activityTaskScheduledEventAttributes
    // It runs beside the whole rollout, and is no part of its work.
    if (todaysName(scheduled?.activityType?.name ?? '') === 'watchWorkloads') return
    if (scheduled) {
      const input = (await this.#first<StepInput>(scheduled.input)) ?? {}
      this.#isUndo ||= input.spec?.job?.undo === 'own'
      const step: Open<RecordedStep> = {
        activity: todaysName(scheduled.activityType?.name ?? ''),
        nodes: this.#nodesIn(input),
        isSpare: input.peers !== undefined,
        isUndo: this.#isUndo,
        start: this.#at,
        end: '',
        outcome: 'running',
        attempts: 1,
        note: null,
        answer: null,
      }
      this.#steps.push(step)
      this.#running.set(String(event.eventId), step)
    }
    const started = event.activityTaskStartedEventAttributes
    const completed = event.activityTaskCompletedEventAttributes
    const failed = event.activityTaskFailedEventAttributes ?? event.activityTaskTimedOutEventAttributes
    const id = String((started ?? completed ?? failed ?? event.activityTaskCanceledEventAttributes)?.scheduledEventId)
    const step = this.#running.get(id)
    if (step === undefined) return
    if (started) {
      step.attempts = started.attempt || 1
      step.note ??= started.lastFailure?.message ?? null
      return
    }
    this.#running.delete(id)
    step.end = this.#at
    step.outcome = completed ? 'done' : 'cancelled'
    if (completed && step.activity === 'readPlan' && !step.isUndo) this.#plan ??= await this.#first(completed.result)
    if (completed && step.activity === 'takeLease') this.#addTakeover(await this.#first(completed.result))
    if (completed && step.activity === 'prepareTask')
      this.#earlier = (await this.#first<{ earlier?: SamePackages[] }>(completed.result))?.earlier ?? []
    if (completed && step.activity === 'release')
      this.#cleanup = { ...(await this.#first<Cleanup>(completed.result)), at: this.#at }
    if (completed && step.nodes.length > 0) {
      const answer = await this.#first<{ why?: string }>(completed.result)
      step.answer = answer
      step.note = answer?.why ?? step.note
    }
    if (failed) {
      const { message, cause, timeoutFailureInfo, applicationFailureInfo } = failed.failure ?? {}
      if (step.activity === 'awaitTask')
        step.answer = await this.#decode(applicationFailureInfo?.details?.payloads?.at(-1))
      step.outcome = 'failed'
      step.note = (timeoutFailureInfo && cause?.message) || message || step.note
    }
  }

  #nodesIn({ node, batch, jobs, nodeName, data }: StepInput): readonly BatchNode[] {
    const one = node ?? this.#nodesByName.get(nodeName ?? data?.node)
    const nodes = one ? [one] : (batch?.nodes ?? jobs?.map((job) => job.node) ?? [])
    for (const each of nodes) this.#nodesByName.set(batchNodeName(each), each)
    return nodes
  }

  async #addCommand(event: HistoryEvent): Promise<void> {
    const begun = event.workflowExecutionStartedEventAttributes
    if (begun && !begun.continuedExecutionRunId)
      this.#commands.push(this.#command('start', { by: await this.#decode(begun.memo?.fields?.by) }, begun.identity))
    const cancelled = event.workflowExecutionCancelRequestedEventAttributes
    if (cancelled) this.#commands.push(this.#command('cancel in Temporal', null, cancelled.identity))

    const { signalName, input, identity } = event.workflowExecutionSignaledEventAttributes ?? {}
    if (signalName === 'waiting') this.#addWait(await this.#first(input))
    else if (signalName) this.#commands.push(this.#command(signalName, await this.#first(input), identity))

    const { meta, input: update } = event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest ?? {}
    if (meta?.updateId && update?.name)
      this.#updates.set(meta.updateId, this.#command(update.name, await this.#first(update.args), meta.identity))
    const answered = event.workflowExecutionUpdateCompletedEventAttributes
    const command = this.#updates.get(answered?.meta?.updateId ?? '')
    if (command && !answered?.outcome?.failure) this.#commands.push(command)
  }

  /** Any client can send any content. Without a name in it, the identity of the client counts. */
  #command(name: string, request: unknown, identity: string | null | undefined): ReportedCommand {
    const { by, ...others }: Record<string, unknown> = typeof request === 'object' ? { ...request } : {}
    const details = Object.entries(others)
      .filter(([, value]) => value !== false)
      .map(([key, value]) => `${key}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
    const command = details.length === 0 ? name : `${name} (${details.join(', ')})`
    return { at: this.#at, command, by: typeof by === 'string' ? by : identity || null }
  }

  #addTakeover({ silentOwner }: { silentOwner?: string } = {}): void {
    const [start] = this.#commands
    if (silentOwner) this.#commands.push(this.#command(`take over from ${silentOwner}`, null, start?.by))
  }

  #addWait(report: { subject?: unknown; why?: unknown } | undefined): void {
    if (!Array.isArray(report?.why) || report.why.length === 0) return
    // This activity runs beside the others, and reports no wait.
    const running = [...this.#running.values()].filter(({ activity }) => activity !== 'recordChange')
    const step =
      running.findLast(({ nodes }) => nodes.some((node) => batchNodeName(node) === report.subject)) ??
      running.findLast(({ nodes, activity }) => nodes.length === 0 || activity === 'preflightBatch')
    if (step) step.note = `waited: ${sayReasons(report.why.filter((one) => typeof one === 'string'))}`
  }

  async #addHold(event: HistoryEvent): Promise<void> {
    const open = (isPause: boolean): Open<ReportedHold> | undefined =>
      this.#holds.findLast(({ kind, end }) => end === '' && (kind === 'pause') === isPause)
    const signal = event.workflowExecutionSignaledEventAttributes?.signalName
    const memo = event.workflowPropertiesModifiedEventAttributes?.upsertedMemo?.fields?.hold
    const ended = signal === 'resume' || memo ? open(!memo) : undefined
    if (ended) ended.end = this.#at
    const pause =
      signal === 'pause' && !open(true) ? ({ kind: 'pause', reason: 'paused by an operator' } as const) : null
    const hold = pause ?? (await this.#decode<ReportedHold>(memo))
    if (hold) this.#holds.push({ kind: hold.kind, reason: hold.reason, start: this.#at, end: '' })
  }

  async #addEnd(event: HistoryEvent): Promise<void> {
    const completed = event.workflowExecutionCompletedEventAttributes
    const failure = event.workflowExecutionFailedEventAttributes?.failure
    const terminated = event.workflowExecutionTerminatedEventAttributes
    if (completed || failure) {
      this.#result = asResult(await this.#first(completed?.result ?? failure?.applicationFailureInfo?.details))
      this.#outcome = failure && this.#result?.outcome !== 'incomplete' ? 'failed' : (this.#result?.outcome ?? 'done')
      this.#error = failure?.message ?? null
    } else if (event.workflowExecutionCanceledEventAttributes) this.#outcome = 'cancelled'
    else if (terminated || event.workflowExecutionTimedOutEventAttributes) {
      const why = terminated ? terminated.reason || 'no reason given' : 'workflow timeout'
      this.#outcome = 'terminated'
      this.#error = `The rollout was terminated (${why}). Nodes can stay cordoned until you run noderoll release --file SPEC`
    } else if (!event.workflowExecutionContinuedAsNewEventAttributes) return
    for (const step of this.#running.values()) Object.assign(step, { outcome: 'cancelled', end: this.#at })
    this.#running.clear()
  }

  #first<T>(list: Payloads): Promise<T | undefined> {
    return this.#decode(list?.payloads?.[0])
  }

  async #decode<T>(payload: Payload | undefined): Promise<T | undefined> {
    if (!payload?.data?.length) return undefined
    let payloads = [payload]
    for (const codec of this.#converter.payloadCodecs.toReversed()) payloads = await codec.decode(payloads)
    return payloads[0] && this.#converter.payloadConverter.fromPayload<T>(payloads[0])
  }
}

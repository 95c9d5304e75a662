import { setTimeout as sleep } from 'node:timers/promises'
import type { Client, WorkflowHandle } from '@temporalio/client'
import { ApplicationFailure } from '@temporalio/common'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { CLUSTER, type RolloutBed, type RolloutEnd } from '../rollout/rollout-bed.ts'
import type { Attempt } from './chain-plan.ts'

export type Conduct = Omit<Attempt, 'command' | 'afterwards' | 'meanwhile' | 'meanwhileAt'>

/** What the operator needs from the chain. */
export interface Stage {
  readonly bed: RolloutBed
  readonly clients: { readonly plain: Client; readonly skipping: Client }
  /** False if the rules have no hold that lasts, so that the operator need not ask for the progress. */
  readonly canHold: boolean
  beforeStep(step: string): Promise<void>
  /** Runs when a rollout asks for an approval, before the operator decides. */
  onRequest(): void
}

export interface Attempted {
  readonly end: RolloutEnd
  /** What the operator and the provider did, in order. */
  readonly acts: readonly string[]
}

interface Progress {
  readonly phase: string
  readonly hold?: { readonly kind: string; readonly reason: string; readonly stage?: string } | null
}

const REFUSABLE = ['drainNode', 'stopMachine', 'removeMachine', 'installServices']
const IDLE_MS = 250
/** The operator cancels a rollout that a failing gate holds for so many checks, and terminates one that takes so long. */
const GATE_CHECKS = 4
const LONGEST_MS = 240_000

/** Runs one rollout, interrupts it as planned, and answers its holds. */
export async function attempt(stage: Stage, spec: RolloutRequest, conduct: Conduct): Promise<Attempted> {
  const { bed, clients } = stage
  const acts: string[] = []
  const start = (client: Client, type: string, input: unknown, workflowId: string) =>
    client.workflow.start(type, { taskQueue: bed.taskQueue, workflowId, args: [input] })
  // A takeover waits for the requests of the terminated rollout. Only that wait is worth a clock that jumps.
  if (conduct.releasesFirst && (await bed.leaseHolder()) !== null) {
    const { cluster, kubernetes, machines, etcd } = spec
    await bed.endOf(await start(clients.skipping, 'releaseCluster', { cluster, kubernetes, machines, etcd }, 'release'))
    acts.push('released first')
  }
  const client = (await bed.leaseHolder()) === null ? clients.plain : clients.skipping
  const handle = client.workflow.getHandle(`cluster-rollout/${CLUSTER}`)
  const interrupt = interrupter(handle, conduct, acts)
  let steps = 0
  bed.beforeStep = async (step) => {
    steps += Number(step !== 'readGates')
    await stage.beforeStep(step)
    await interrupt(step)
  }
  const ended = new AbortController()
  const started = await start(client, 'clusterRollout', spec, handle.workflowId)
  const watching = answerHolds(stage, handle, conduct, { acts, steps: () => steps, signal: ended.signal })
  const end = await bed.endOf(started).finally(() => ended.abort())
  await watching
  bed.beforeStep = null
  if (acts.some((act) => act.startsWith('terminate'))) {
    // In real time, the activities of the terminated rollout would end during the takeover.
    await bed.stopWorker()
    await bed.startWorker()
  }
  return { end, acts }
}

function interrupter(handle: WorkflowHandle, { interruption, at }: Conduct, acts: string[]) {
  let number = 0
  let isDue = interruption !== 'none'
  return async (step: string): Promise<void> => {
    if (number > 0 || step === 'chooseNodes') number++
    if (!isDue || number <= at || (interruption === 'refusal' && !REFUSABLE.includes(step))) return
    isDue = false
    acts.push(`${interruption} before ${step}`)
    if (interruption === 'native cancel') await handle.cancel()
    else if (interruption === 'terminate') await handle.terminate()
    else if (interruption !== 'refusal') await handle.signal('cancel', { now: interruption === 'cancel now' })
    if (interruption === 'terminate' || interruption === 'refusal')
      throw ApplicationFailure.nonRetryable(`${step} was refused`, 'MachineFailed')
  }
}

async function answerHolds(
  stage: Stage,
  handle: WorkflowHandle,
  { atApproval }: Conduct,
  { acts, steps, signal }: { acts: string[]; steps: () => number; signal: AbortSignal },
): Promise<void> {
  const deadline = performance.now() + LONGEST_MS
  const answered = new Set<string | undefined>()
  // Each call fails if the rollout has just ended.
  const act = (what: string, call: Promise<unknown>) => call.then(() => acts.push(what)).catch(() => undefined)
  let gateChecks = 0
  while (performance.now() < deadline) {
    const stepsBefore = steps()
    if (await sleep(IDLE_MS, false, { signal }).catch(() => true)) return
    if (!stage.canHold || steps() !== stepsBefore) continue
    const { hold, phase } = await handle.query<Progress>('progress').catch((): Progress => ({ phase: 'unknown' }))
    gateChecks = phase === 'waiting' && hold?.kind === 'gate' && hold.reason.includes('fails') ? gateChecks + 1 : 0
    if (gateChecks === GATE_CHECKS) await act('cancel at the gate', handle.signal('cancel'))
    if (phase !== 'waiting' || hold?.kind !== 'approval' || answered.has(hold.stage)) continue
    answered.add(hold.stage)
    stage.onRequest()
    if (atApproval === 'cancel') await act('cancel at the approval', handle.signal('cancel'))
    if (atApproval === 'terminate') await act('terminate at the approval', handle.terminate())
    if (atApproval === 'approve')
      await act('approved', handle.executeUpdate('approve', { args: [{ stage: hold.stage, by: 'ops' }] }))
  }
  await act('terminate, because it hangs', handle.terminate())
}

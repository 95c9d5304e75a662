import { z } from 'zod'
import { isObjectGate } from '../core/model/gate.ts'
import type { Problem } from '../core/model/problem.ts'
import { type Hooks, NO_STEERING, type Stage, type SteeringPolicy } from '../core/model/steering-policy.ts'
import { endpoint, gates } from './gates.ts'
import { stages, waitTime } from './stages.ts'
import { windows } from './windows.ts'

const hooks = z
  .strictObject({
    beforeDrain: endpoint.optional().describe('name of the webhook to call between the cordon and the drain of a node'),
    afterVerify: endpoint
      .optional()
      .describe('name of the webhook to call when a node is back in service, has failed or was restored'),
    timeout: waitTime(1, 7).prefault(600).describe('how long a hook may answer "not yet" or be unreachable'),
  })
  .refine(({ beforeDrain, afterVerify }) => beforeDrain ?? afterVerify, 'must have beforeDrain or afterVerify')
  .transform(
    ({ beforeDrain = null, afterVerify = null, timeout }): Hooks => ({
      beforeDrain,
      afterVerify,
      timeoutSeconds: timeout,
    }),
  )

export const poolStages = stages.optional().describe('stages of this pool, instead of the general ones. []: no stages')

export const steeringShape = {
  stages: stages.optional().describe('stages of each pool, such as a canary. See docs/steering.md'),
  onSoakFailure: z
    .enum(['stop', 'undo'])
    .optional()
    .describe('stop: the rollout fails. undo: it first restores the old settings of the changed nodes. Default: stop'),
  windows: windows.optional().describe('maintenance windows. A node begins only if it fits into one'),
  nodeDuration: waitTime(1, 7)
    .optional()
    .describe('how much of a window one node needs. Default: the measured duration, or 5m without a measurement'),
  gates: gates
    .optional()
    .describe('Prometheus queries and Kubernetes objects that must pass before each node, and during each soak'),
  checkInterval: waitTime(1, 30)
    .optional()
    .describe('time between two checks during a soak, or while a gate holds the rollout. Default: 1m'),
  hooks: hooks.optional().describe('signed HTTP calls for each node'),
}

type Written = z.output<z.ZodObject<typeof steeringShape>> & {
  readonly undo?: boolean | undefined
  readonly reboot?: unknown
  readonly task?: unknown
  readonly pools: Readonly<Record<string, { readonly stages?: readonly Stage[] | undefined }>>
}

function policyOf(request: Written): SteeringPolicy {
  const ofPools = Object.entries(request.pools).flatMap(([name, pool]) => (pool.stages ? [[name, pool.stages]] : []))
  return {
    stages: request.stages ?? [],
    stagesOfPools: Object.fromEntries(ofPools),
    onSoakFailure: request.onSoakFailure ?? NO_STEERING.onSoakFailure,
    windows: request.windows ?? [],
    nodeSeconds: request.nodeDuration ?? null,
    gates: request.gates ?? [],
    checkSeconds: request.checkInterval ?? NO_STEERING.checkSeconds,
    hooks: request.hooks ?? null,
  }
}

function allStages(policy: SteeringPolicy): Stage[] {
  return [policy.stages, ...Object.values(policy.stagesOfPools)].flat()
}

/** An undo has no stages and no queries, because the failure that it repairs must not block it. */
export function toSteering(request: Written): { readonly steering?: SteeringPolicy } {
  const written = policyOf(request)
  const ofUndo = { stages: [], stagesOfPools: {}, gates: written.gates.filter(isObjectGate) }
  const steering = { ...written, ...(request.undo && ofUndo) }
  const rules = allStages(steering).length + steering.windows.length + steering.gates.length
  return rules > 0 || steering.hooks !== null ? { steering } : {}
}

/** Returns the fields that have no effect. Their authors would rely on a protection that does not exist. */
export function steeringProblems(request: Written): Problem[] {
  const policy = policyOf(request)
  const hasSoak = allStages(policy).some(({ soakSeconds }) => soakSeconds > 0)
  const problems: Problem[] = []
  const add = (where: string, what: string, fix: string): number =>
    problems.push({ where, what, fix: `${fix}, or remove this field` })
  if (policy.onSoakFailure === 'undo' && !hasSoak) add('onSoakFailure', 'has no effect', 'add a stage with a soak')
  if (policy.onSoakFailure === 'undo' && request.reboot) add('onSoakFailure', 'cannot undo a reboot', 'write stop')
  if (policy.onSoakFailure === 'undo' && request.task) add('onSoakFailure', 'cannot undo a task', 'write stop')
  if (policy.nodeSeconds !== null && policy.windows.length === 0) add('nodeDuration', 'has no effect', 'add windows')
  return problems
}

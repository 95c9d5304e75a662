import { z } from 'zod'
import { ENDPOINT_NAME } from '../core/access/endpoints.js'
import type { Problem } from '../core/model/problem.js'
import { type Gate, type Hooks, NO_STEERING, type Stage, type SteeringPolicy } from '../core/steering/policy.js'
import { stages, waitTime } from './stages.js'
import { windows } from './windows.js'

const endpoint = z
  .string()
  .regex(ENDPOINT_NAME, "must be a name from namedEndpoints in the worker's access file, not an address")

const gate = z
  .strictObject({
    name: z
      .string()
      .regex(/^\w[\w .-]{0,62}$/, 'must be a name of letters, digits, spaces and dashes, with at most 63 characters')
      .describe('name of the gate in messages'),
    endpoint: endpoint.describe("name of a Prometheus in the worker's access file"),
    query: z.string().min(1).describe('PromQL query. Each series of its result must be within min and max'),
    min: z.number().optional().describe('lowest value that passes'),
    max: z.number().optional().describe('highest value that passes'),
    onFail: z
      .enum(['stop', 'hold'])
      .default('stop')
      .describe('outside a soak. stop: the rollout fails. hold: it waits until the gate passes'),
  })
  .refine(({ min, max }) => (min ?? max) !== undefined, 'must have min or max')
  .refine(({ min, max }) => min === undefined || max === undefined || min <= max, 'can never pass: min is above max')
  .transform(({ min = null, max = null, ...others }): Gate => ({ ...others, min, max }))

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
  gates: z
    .array(gate)
    .max(20, 'must have at most 20 gates')
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'has two gates with the same name')
    .optional()
    .describe('Prometheus queries that must pass before each node, and during each soak'),
  checkInterval: waitTime(1, 30)
    .optional()
    .describe('time between two checks during a soak, or while a gate holds the rollout. Default: 1m'),
  hooks: hooks.optional().describe('signed HTTP calls for each node'),
}

type Written = z.output<z.ZodObject<typeof steeringShape>> & {
  readonly undo?: boolean | undefined
  readonly reboot?: unknown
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

/** An undo has no stages and no gates, because the failure that it repairs must not block it. */
export function toSteering(request: Written): { readonly steering?: SteeringPolicy } {
  const steering = { ...policyOf(request), ...(request.undo && { stages: [], stagesOfPools: {}, gates: [] }) }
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
  if (policy.nodeSeconds !== null && policy.windows.length === 0) add('nodeDuration', 'has no effect', 'add windows')
  return problems
}

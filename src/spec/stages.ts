import { z } from 'zod'
import type { Stage } from '../core/model/steering-policy.ts'
import { duration, maxUnavailable } from './fields.ts'

const DAY_SECONDS = 86_400

/** A duration for a timer of the workflow. */
export function waitTime(leastSeconds: number, mostDays: number): ReturnType<typeof duration> {
  return duration(leastSeconds).refine((seconds) => seconds <= mostDays * DAY_SECONDS, `must be at most ${mostDays}d`)
}

const stage = z
  .strictObject({
    nodes: maxUnavailable
      .refine((nodes) => nodes.count !== 0, 'must be at least 1')
      .optional()
      .describe(
        'how many nodes this stage changes: a number, or a percentage of the pool, rounded up. Default: all remaining nodes',
      ),
    soak: waitTime(0, 365).prefault(0).describe('how long noderoll observes the changed nodes after this stage'),
    movePods: z
      .boolean()
      .default(true)
      .describe('before the soak, drain the next node onto the changed nodes if they are empty. It stays unchanged'),
    approval: z.boolean().default(false).describe('wait for noderoll approve before this stage'),
    approvalTimeout: waitTime(1, 365)
      .optional()
      .describe('the rollout fails if the approval takes longer. Default: no limit'),
    ignoreWindows: z.boolean().default(false).describe('run this stage outside the maintenance windows, too'),
  })
  .refine(({ approval, approvalTimeout }) => approval || approvalTimeout === undefined, {
    path: ['approvalTimeout'],
    error: 'has no effect without an approval; write approval: true, or remove this field',
  })
  .transform(
    ({ nodes = null, soak, movePods, approval, approvalTimeout = null, ignoreWindows }): Stage => ({
      nodes,
      soakSeconds: soak,
      approval: approval ? { timeoutSeconds: approvalTimeout } : null,
      ignoresWindows: ignoreWindows,
      ...(!movePods && { movesNoPods: true }),
    }),
  )

const takesAll = ({ nodes }: Stage): boolean => nodes === null || Object(nodes).percent === 100

export const stages = z
  .array(stage)
  .max(20, 'must have at most 20 stages')
  .refine(
    (all) => !all.slice(0, -1).some(takesAll),
    'has a stage after one that takes all remaining nodes; set nodes to less than 100% in each stage except the last',
  )

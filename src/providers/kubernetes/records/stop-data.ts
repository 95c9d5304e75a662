import { z } from 'zod'
import type { Remedy } from '../../../core/findings/remedy.ts'
import type { Applications } from '../../../core/model/applications.ts'
import type { StoredStop } from '../../../core/model/last-stop.ts'

const TEXTS = z.array(z.string())
const KIND = z.enum(['settings', 'reboot', 'replace', 'task', 'drain'])
const REMEDIES = z.array(
  z.looseObject({ kind: z.string(), text: z.string(), command: TEXTS.optional(), further: z.array(TEXTS).optional() }),
) as unknown as z.ZodType<Remedy[]>
const FAILED_POD = z.looseObject({
  workload: z.string(),
  pod: z.string(),
  node: z.string(),
  reason: z.string(),
  movedTo: TEXTS.optional(),
  runsAgain: z.boolean(),
})
const OUTAGE = z.looseObject({ workload: z.string(), seconds: z.number(), isStillDown: z.boolean() })
const APPLICATIONS = z.object({
  outages: z.looseObject({ count: z.number(), unplanned: z.number(), workloads: z.array(OUTAGE) }),
  failedPods: z.array(FAILED_POD).optional(),
  down: TEXTS.optional(),
  downBefore: TEXTS.optional(),
  others: z.enum(['up', 'downBefore']).optional(),
  doubtedNodes: TEXTS.optional(),
  remedies: REMEDIES.optional(),
}) as unknown as z.ZodType<Applications>
const OTHER_CAUSE = z.object({ workload: z.string(), cause: z.enum(['newTemplate', 'restarted', 'failsElsewhere']) })

const CHANGED_NODE = z.object({
  name: z.string(),
  changes: z.array(z.object({ what: z.string(), from: z.string().nullable(), to: z.string().nullable() })),
  morePackages: z.number().optional(),
})

/** The key `lastStop` of the ConfigMap. */
export const LAST_STOP: z.ZodType<StoredStop> = z.object({
  at: z.string(),
  errorKey: z.string(),
  failed: z.array(
    z.object({
      node: z.string(),
      reason: z.string(),
      outcome: z.string().optional(),
      type: z.string().optional(),
      doubts: z.array(OTHER_CAUSE).optional(),
    }),
  ),
  changes: z.array(z.object({ pool: z.string(), kind: KIND })).optional(),
  aim: z.string().optional(),
  applications: APPLICATIONS.optional(),
  changedNodes: z.array(CHANGED_NODE).optional(),
  remedies: REMEDIES.optional(),
})

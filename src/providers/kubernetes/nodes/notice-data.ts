import { z } from 'zod'
import type { NodeRecord } from '../../../core/model/node.ts'
import { LEAD_SECONDS, MOST_NOTICES, NOTICE_CONDITION, NOTICE_MARK, NOTICE_WORD } from '../../../core/model/notice.ts'
import { sayAnnounced } from '../../../core/notices/notice-state.ts'
import { json } from '../records/record-data.ts'
import { RESOURCES } from './offer-data.ts'

const NAMED = z.object({ id: z.string().regex(NOTICE_WORD), type: z.string().regex(NOTICE_WORD) })
const NOTICE = NAMED.extend({
  phase: z.enum(['later', 'due', 'started']),
  notBefore: z.iso.datetime().max(40).nullable(),
  isShared: z.boolean(),
})
const NOTICES = json(z.array(NOTICE).min(1).max(MOST_NOTICES))
const VALUES = z.record(z.string(), z.string().nullable())
const MARKED = NAMED.extend({ approvedUntil: z.string().optional(), isOfRollout: z.boolean().optional() })
const MARK = json(
  z.object({
    notices: z.array(MARKED).max(5 * MOST_NOTICES),
    ownsCordon: z.boolean(),
    taints: z.array(z.string()),
    resources: RESOURCES.optional(),
    broken: z.array(z.string()).optional(),
    added: z.object({ labels: VALUES, annotations: VALUES }),
  }),
)

/** Taints of termination handlers. A recommendation and a freeze do not take a node down. */
const HANDLER_TAINT = /^(aws|aks)-node-termination-handler\/(?!rebalance-recommendation$|freeze$)/
/** A kubelet updates its Node at least this often. noderoll then compares the time of an event again. */
const NODE_UPDATE_SECONDS = 300

interface Condition {
  readonly type: string
  readonly status: string
  readonly message?: string | null | undefined
}

interface Signs {
  readonly conditions: readonly Condition[]
  readonly taints: readonly { readonly key: string }[]
  readonly annotations: Readonly<Record<string, string>>
}

/** Adds what noderoll's agent and other termination handlers have announced for a node. */
export function withNotices(plain: NodeRecord, signs: Signs): NodeRecord {
  const condition = signs.conditions.find(({ type }) => type === NOTICE_CONDITION)
  const notices = condition?.status === 'False' ? [] : condition && NOTICES.safeParse(condition.message).data
  const text = signs.annotations[NOTICE_MARK]
  const noticeMark = text === undefined ? undefined : MARK.safeParse(text).data
  const node = { ...plain, ...(notices && { notices }), ...(noticeMark && { noticeMark }) }
  const unreadable = condition && !notices ? `Azure (condition ${NOTICE_CONDITION}, which is not valid)` : null
  const announcedBy = sayAnnounced(node) ?? unreadable ?? announcedByOthers(signs)
  return announcedBy === null ? node : { ...node, announcedBy, busyWith: node.busyWith ?? announcedBy }
}

function announcedByOthers({ conditions, taints }: Signs): string | null {
  const taint = taints.find(({ key }) => HANDLER_TAINT.test(key))
  if (taint !== undefined) return `a termination handler (taint ${taint.key})`
  const ofAks = conditions.find(({ type, status }) => type === 'VMEventScheduled' && status === 'True')
  if (ofAks === undefined) return null
  // AKS writes, for example, "Redeploy Scheduled: Thu, 29 Oct 2026 14:34:26 GMT".
  const [, type, time = ''] = /^(\w+) \w+:? ?(.{25} GMT)?/.exec(ofAks.message ?? '') ?? []
  const isFar = Date.parse(time) - Date.now() > (LEAD_SECONDS + NODE_UPDATE_SECONDS) * 1000
  return type === 'Freeze' || isFar ? null : 'Azure (condition VMEventScheduled)'
}

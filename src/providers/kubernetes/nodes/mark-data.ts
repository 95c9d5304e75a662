import { z } from 'zod'
import { MARK_KEYS } from '../../../core/marks/marks.ts'
import type { Marks } from '../../../core/model/marks.ts'
import { json } from '../records/record-data.ts'
import { OFFER } from './offer-data.ts'

/** Maximum length of an annotation that noderoll parses. Longer ones could exceed Temporal's payload limit. */
const LONGEST_MARK = 8_192

const TEXT = z.string()
const VALUES = z.record(TEXT, TEXT.nullable())

// An empty boot id is invalid. It differs from every real boot id, so the node would seem to have rebooted.
const BOOT_ID = TEXT.regex(/\S/)
const ATTEMPT = json(
  z.object({
    rollout: TEXT,
    run: TEXT,
    token: TEXT,
    at: TEXT,
    bootId: TEXT.nullable(),
    uid: TEXT,
    added: z.object({ labels: VALUES, annotations: VALUES }),
    // A stored mark can lack the next fields. Ignore invalid values.
    before: OFFER.optional().catch(undefined),
    returning: z.record(TEXT, z.array(TEXT)).optional(),
    staying: z.array(TEXT).optional().catch(undefined),
    stayingReady: z.array(TEXT).optional().catch(undefined),
    outSince: TEXT.optional().catch(undefined),
    foundMarked: z.boolean().optional().catch(undefined),
  }),
)
const ACTING = json(z.object({ act: TEXT, at: TEXT, rollout: TEXT, token: TEXT }))
const FAILURE = json(z.object({ step: TEXT, reason: TEXT, machine: TEXT, at: TEXT, rollout: TEXT }))
const QUARANTINE = json(z.object({ reason: TEXT, at: TEXT, rollout: TEXT }))

/** Parses noderoll's annotations on a node. `unreadable` has the keys of the annotations that are not valid. */
export function parseMarks(annotations: Readonly<Record<string, string>>): Marks {
  const unreadable: string[] = []
  const read = <T>(key: string, schema: z.ZodType<T>): T | null => {
    const text = annotations[key]
    if (text === undefined) return null
    const value = text.length > LONGEST_MARK ? null : (schema.safeParse(text).data ?? null)
    if (value === null) unreadable.push(key)
    return value
  }
  return {
    bootId: read(MARK_KEYS.bootId, BOOT_ID),
    attempt: read(MARK_KEYS.attempt, ATTEMPT),
    acting: read(MARK_KEYS.acting, ACTING),
    failure: read(MARK_KEYS.failure, FAILURE),
    quarantine: read(MARK_KEYS.quarantine, QUARANTINE),
    unreadable,
  }
}

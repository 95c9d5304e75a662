import { z } from 'zod'
import type { SignOfLife } from '../../../core/cluster/lock.ts'
import { printableLine } from '../../../core/text/printable.ts'
import type { LeaseRecord } from '../../../ports/records.ts'
import { type Kind, STORED_METADATA } from './stored-object.ts'

const OWNER_KEY = 'noderoll.io/owner'
const TAKEOVERS_KEY = 'noderoll.io/takeovers'
const LONGEST_TEXT = 200

const TEXT = z.string().transform((text) => printableLine(printableLine(text).slice(0, LONGEST_TEXT)))
const NAMES = z.object({ user: TEXT, computer: TEXT, change: TEXT })
const OWNER = NAMES.extend({ holder: z.string(), count: z.int() })
const TAKEOVERS = z.array(NAMES.extend({ from: z.string(), at: z.iso.datetime() }))

const ANNOTATIONS = z.record(z.string(), z.string()).nullish()
const SPEC = z
  .looseObject({
    holderIdentity: z.string().nullish(),
    acquireTime: z.string().nullish(),
    renewTime: z.string().nullish(),
    leaseDurationSeconds: z.number().nullish(),
  })
  .nullish()

interface Fields {
  readonly metadata: { readonly annotations?: z.infer<typeof ANNOTATIONS> }
  readonly spec?: z.infer<typeof SPEC>
}

export const LEASE: Kind<Fields, LeaseRecord> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
  isCreatedByUpdate: true,
  schema: z.looseObject({ metadata: STORED_METADATA.extend({ annotations: ANNOTATIONS }), spec: SPEC }),
  valueIn: (found) => {
    const holder = found?.spec?.holderIdentity || null
    const since = holder === null ? null : timeIn(found?.spec?.acquireTime)
    const signOfLife = holder === null ? undefined : signIn(found)
    const takeovers = annotationIn(found, TAKEOVERS_KEY, TAKEOVERS)
    return { holder, since, ...(signOfLife && { signOfLife }), ...(takeovers && { takeovers }) }
  },
  fieldsFor: ({ holder, since, signOfLife: sign, takeovers }, found) => {
    const { [OWNER_KEY]: lastOwner, ...annotations } = found?.metadata.annotations ?? {}
    if (sign) annotations[OWNER_KEY] = JSON.stringify(OWNER.parse({ ...sign, holder }))
    if (takeovers) annotations[TAKEOVERS_KEY] = JSON.stringify(TAKEOVERS.parse(takeovers))
    const renewal = { renewTime: microTime(sign?.at ?? null), leaseDurationSeconds: sign?.silentAfterSeconds ?? null }
    const taken = { holderIdentity: holder ?? '', acquireTime: microTime(holder === null ? null : since) }
    return {
      metadata: sign || lastOwner || takeovers ? { annotations } : { annotations: found?.metadata.annotations },
      spec: { ...found?.spec, ...taken, ...((sign || lastOwner) && renewal) },
    }
  },
}

/** A stored Lease can have these fields from an earlier holder. So they count only for the holder that they name. */
function signIn(found: Fields | null): SignOfLife | undefined {
  const owner = annotationIn(found, OWNER_KEY, OWNER)
  const at = timeIn(found?.spec?.renewTime)
  const silentAfterSeconds = found?.spec?.leaseDurationSeconds ?? 0
  if (owner === undefined || at === null || silentAfterSeconds <= 0) return undefined
  const { holder, ...names } = owner
  return holder === found?.spec?.holderIdentity ? { ...names, at, silentAfterSeconds } : undefined
}

/** A damaged annotation counts as missing. The lock then has no sign of life, and no command takes it over by itself. */
function annotationIn<T>(found: Fields | null, key: string, schema: z.ZodType<T>): T | undefined {
  const text = found?.metadata.annotations?.[key]
  try {
    return text === undefined ? undefined : schema.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

function timeIn(text: string | null | undefined): string | null {
  const ms = Date.parse(text ?? '')
  return Number.isNaN(ms) ? null : new Date(ms).toISOString()
}

/** The API server accepts only null, or a time with six decimal places. */
function microTime(time: string | null): string | null {
  return time === null ? null : new Date(time).toISOString().replace('Z', '000Z')
}

import { z } from 'zod'
import type { ObjectGate } from '../core/model/gate.ts'
import { whyNotExpression } from './expression.ts'
import { duration } from './fields.ts'

const LABEL = '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?'
const DOMAIN = `${LABEL}(\\.${LABEL})*`
const LABEL_TEXT = '[a-zA-Z0-9]([-\\w.]{0,61}[a-zA-Z0-9])?'
const NO_SECRETS = 'must not be secrets; noderoll never reads Secrets for a gate'
/** A hold for gates ends after 24 hours. */
const LONGEST_SETTLE_HOURS = 12

const matching = (pattern: string, what: string): z.ZodString =>
  z.string().regex(new RegExp(`^${pattern}$`), `must be ${what}`)

/** An entry of `gateResources` in the access file. */
export const gateResource = matching(DOMAIN, 'a plural with its API group, such as volumes.longhorn.io').refine(
  (resource) => resource !== 'secrets',
  NO_SECRETS,
)

const objects = z.strictObject({
  apiVersion: matching(`(${DOMAIN}/)?${LABEL}`, 'an API version, such as longhorn.io/v1beta2 or v1').describe(
    'API group and version of the objects',
  ),
  resource: matching(LABEL, 'a plural in lower case and without its group, such as volumes')
    .refine((resource) => resource !== 'secrets', NO_SECRETS)
    .describe('their plural name, as in RBAC'),
  namespace: matching(LABEL, 'the name of a namespace').optional().describe('their namespace. Default: all'),
  name: matching('[\\w.:@-]{1,253}', 'the name of an object').optional().describe('select only objects with this name'),
  matchLabels: z
    .record(z.string(), matching(`(${LABEL_TEXT})?`, 'the value of a label'))
    .refine(
      (labels) => Object.keys(labels).every((key) => new RegExp(`^(${DOMAIN}/)?${LABEL_TEXT}$`).test(key)),
      'has a key that is not a valid name of a label',
    )
    .optional()
    .describe('select only objects with these labels'),
})

const expect = z.string().superRefine((text, context) => {
  const message = whyNotExpression(text)
  if (message !== null) context.addIssue({ code: 'custom', message })
})

/** What a gate reads, and how. */
export const objectTest = z.strictObject({ objects, expect })

export function objectGate(name: z.ZodString) {
  return z
    .strictObject({
      name,
      objects: objects.describe('the Kubernetes objects to read'),
      expect: expect.describe('CEL expression that must be true for each object. Variables: object, status, now'),
      settle: duration(0)
        .refine((seconds) => seconds <= LONGEST_SETTLE_HOURS * 3_600, `must be at most ${LONGEST_SETTLE_HOURS}h`)
        .prefault(90)
        .describe('how long the expression must stay true after a node has returned, because a status can lag'),
      onFail: z
        .enum(['stop', 'hold'])
        .default('hold')
        .describe('hold: the rollout waits until the gate passes. stop: it fails if the expression is false'),
    })
    .transform(({ settle, ...others }): ObjectGate => ({ ...others, settleSeconds: settle }))
}

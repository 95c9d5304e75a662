import { z } from 'zod'
import { POD_CHECKS } from '../../../core/model/test-pod.ts'

const TEXT = z.string()
const SIZE = z.object({ cpu: z.number().nullable(), memoryMiB: z.number().nullable() })
const DAEMON_SET = z.object({
  namespace: TEXT,
  name: TEXT,
  isOrdinary: z.literal(true).optional(),
  revision: TEXT.optional(),
  missing: z.number().optional(),
})

export const RESOURCES = z.record(TEXT, z.number())

/** An `Offer`, in the annotation `noderoll.io/attempt` or in the key `peers` of the ConfigMap. */
export const OFFER = z.object({
  taints: z.array(TEXT),
  node: SIZE.optional(),
  machine: SIZE.optional(),
  sample: z.object({ node: SIZE.optional(), machine: SIZE.optional() }).optional(),
  offering: TEXT.optional(),
  uid: TEXT.optional(),
  atMs: z.number().optional(),
  host: z
    .object({ bootId: TEXT, services: z.array(TEXT), oneshots: z.array(TEXT).optional(), mounts: z.array(TEXT) })
    .optional(),
  resources: RESOURCES.optional(),
  staticPods: z.array(TEXT).optional(),
  test: z
    .object({ passed: z.array(z.enum(POD_CHECKS)), alsoPassed: z.array(TEXT).optional(), gap: TEXT.optional() })
    // 0.12.0 and 0.13.0 stored some passed checks in a second list.
    .transform(({ passed, alsoPassed = [], ...test }) => ({
      ...test,
      passed: POD_CHECKS.filter((check) => passed.includes(check) || alsoPassed.includes(check)),
    }))
    .optional(),
  broken: z.array(TEXT).optional(),
  daemonSets: z.array(DAEMON_SET).optional(),
  labels: z.array(z.object({ key: TEXT, value: TEXT, by: TEXT })).optional(),
})

/** The annotation `noderoll.io/before-drain`. */
export const BEFORE_DRAIN = z.object({
  bootId: TEXT.nullable(),
  offer: OFFER,
  served: z.array(TEXT).optional(),
  broken: z.array(TEXT).optional(),
  isMove: z.literal(true).optional(),
  cordonedAt: TEXT.optional(),
  isOnTrial: z.literal(true).optional(),
})

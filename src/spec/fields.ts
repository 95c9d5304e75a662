import ms, { type StringValue } from 'ms'
import { z } from 'zod'
import type { KubernetesAccess, MachinesAccess } from '../core/model/spec.ts'

const MOST_SECONDS = ms('10y') / 1000

/** Accepts `90s`, `15m` or `1h30m`, or a number of seconds. Returns seconds. */
export function duration(leastSeconds: number) {
  return z
    .union([z.number(), z.string()], 'must be a duration such as 90s, 15m or 6h')
    .meta({ title: 'duration', description: 'a duration such as 90s, 15m or 6h, or a number of seconds' })
    .transform((value, context) => {
      const seconds = secondsIn(value)
      if (seconds >= leastSeconds && seconds <= MOST_SECONDS) return seconds
      const message = Number.isNaN(seconds)
        ? `"${value}" is not a valid duration; write 90s, 15m or 6h`
        : `must be ${seconds < leastSeconds ? `at least ${leastSeconds} s` : 'at most 10 years'}`
      context.addIssue({ code: 'custom', message })
      return z.NEVER
    })
}

/** Returns NaN for text without a unit. The package `ms` would read `5000` as milliseconds, not as seconds. */
function secondsIn(value: number | string): number {
  if (typeof value === 'number') return value
  const parts = value.split(/(?<=[a-z]) *(?=\d)/i)
  if (!parts.every((part) => /[a-z]$/i.test(part)) || (parts.length > 1 && value.startsWith('-'))) return Number.NaN
  return parts.reduce((sum, part) => sum + Number(ms(part as StringValue)), 0) / 1000
}

/**
 * `least` appears only in the error message. The value 0 is always accepted here, because `parseRollout` checks later
 * whether the pool allows it.
 */
const countOrPercentage = (least: 0 | 1) =>
  z
    .union([z.number(), z.string()], 'must be an integer such as 2, or a percentage such as "25%"')
    .meta({ title: 'integer or percentage' })
    .transform((value, context) => {
      const percent = typeof value === 'string' ? Number(/^(\d{1,3})%$/.exec(value)?.[1]) : Number.NaN
      if (percent === 0) return { count: 0 }
      if (percent >= 1 && percent <= 100) return { percent }
      if (typeof value === 'number' && Number.isInteger(value) && value >= 0) return { count: value }
      const message = `must be an integer of at least ${least}, or a percentage from "1%" to "100%", not ${JSON.stringify(value)}`
      context.addIssue({ code: 'custom', message })
      return z.NEVER
    })

export const maxSurge = countOrPercentage(0)
export const minAvailable = countOrPercentage(0)
export const maxUnavailable = countOrPercentage(1)

/** Accepts any options. The provider checks them later. */
export const providerOptions = z
  .object({
    provider: z
      .string()
      .min(1, 'must be the name of a provider')
      .describe('name of the provider. Write its options at the same level as this field'),
  })
  .catchall(
    z
      .union(
        [z.string(), z.number(), z.boolean(), z.array(z.string())],
        'must be text, a number, true, false or a list of texts',
      )
      .describe('option of the provider. Do not write secrets here'),
  )
  .transform(({ provider, ...options }): MachinesAccess => ({ provider, options }))

export const clusterName = z
  .string()
  .regex(
    /^[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?$/,
    'must be a name of lower-case letters, digits, dots and dashes, with at most 63 characters',
  )

const text = z.string().min(1)

export const kubernetes = z
  .strictObject({
    context: text
      .optional()
      .describe('context in the kubeconfig. Required without kubeconfig and inCluster. Default: the current context'),
    kubeconfig: text
      .optional()
      .describe('path of a kubeconfig on the worker. Default: KUBECONFIG or ~/.kube/config of the worker'),
    inCluster: z.literal([true, false]).optional().describe("use the service account of the worker's pod"),
    endpoints: z
      .array(z.url({ protocol: /^https$/, error: 'must be an https:// address' }))
      .default([])
      .describe(
        'addresses of more API servers of the cluster. noderoll uses them if the first API server does not respond',
      ),
    namespace: text.default('kube-system').describe("namespace of noderoll's Lease and ConfigMap"),
  })
  .refine(
    ({ inCluster, context, kubeconfig }) => !inCluster || (context ?? kubeconfig) === undefined,
    'inCluster cannot be used with context or kubeconfig; remove inCluster, or remove context and kubeconfig',
  )
  .refine(
    ({ inCluster, context, kubeconfig }) => inCluster || (context ?? kubeconfig) !== undefined,
    'must have context, kubeconfig or inCluster: true',
  )
  .transform(
    ({ context = null, kubeconfig = null, inCluster, ...others }): KubernetesAccess =>
      inCluster ? { kind: 'inCluster', ...others } : { kind: 'kubeconfig', path: kubeconfig, context, ...others },
  )

import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { parseRollout } from '../../../src/spec/parse.ts'
import { rolloutSchema, writtenJsonSchema } from '../../../src/spec/schema.ts'

const GOOD = {
  cluster: 'prod-eu',
  kubernetes: { context: 'prod-eu', endpoints: ['https://10.0.0.2:6443'] },
  machines: { provider: 'azure-vm', subscriptionId: 's', zones: ['1'] },
  etcd: { provider: 'stacked' },
  pools: {
    control: { offering: 'Standard_D4s_v5' },
    worker: {
      offering: ['Standard_D8s_v5', 'Standard_D8as_v5'],
      rootDiskGiB: 256,
      affinityGroups: ['ppg-a'],
      maxUnavailable: '25%',
    },
  },
  rollout: true,
  drain: { timeout: '10m', gracePeriod: 30 },
  batchTimeout: '30m',
}

interface JsonSchema {
  readonly $schema?: string
  readonly type?: unknown
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly additionalProperties?: unknown
  readonly required?: readonly string[]
  readonly default?: unknown
}

const SCHEMA = writtenJsonSchema(rolloutSchema) as JsonSchema
// Convert the schema to JSON and back, because editors and pipelines read the schema as JSON text.
const reader = z.fromJSONSchema(JSON.parse(JSON.stringify(SCHEMA)))

describe('the JSON Schema of a spec', () => {
  it('CKS-01 uses draft 2020-12 and contains every top-level field', () => {
    expect(SCHEMA.$schema).toBe('https://json-schema.org/draft/2020-12/schema')
    expect(SCHEMA.type).toBe('object')
    expect(Object.keys(SCHEMA.properties ?? {})).toEqual(Object.keys(rolloutSchema.shape))
  })

  it('CKS-01 requires only cluster, kubernetes and machines', () => {
    expect(SCHEMA.required).toEqual(['cluster', 'kubernetes', 'machines'])
  })

  it('CKS-02 has the defaults rollout: false and startStopped: true', () => {
    expect(SCHEMA.properties?.rollout?.default).toBe(false)
    expect(SCHEMA.properties?.startStopped?.default).toBe(true)
  })

  it('CKS-01 has the defaults of durations in seconds', () => {
    expect(SCHEMA.properties?.batchTimeout?.default).toBe(1800)
    expect(SCHEMA.properties?.verify?.properties?.settle?.default).toBe(5)
  })

  it.each<[string, unknown]>([
    ['with many fields', GOOD],
    [
      'with only the required fields',
      { cluster: 'c', kubernetes: { inCluster: true }, machines: { provider: 'simulated' } },
    ],
  ])('CKS-01 accepts a valid spec %s', (_, spec) => {
    expect(reader.safeParse(spec)).toMatchObject({ success: true })
    expect(parseRollout(spec)).toMatchObject({ ok: true })
  })

  it.each<[string, unknown]>([
    ['no cluster', { ...GOOD, cluster: undefined }],
    ['an invalid cluster name', { ...GOOD, cluster: 'Prod EU' }],
    ['an unknown field', { ...GOOD, pool: {} }],
    ['an unknown field in a pool', { ...GOOD, pools: { worker: { ofering: 'x' } } }],
    ['an unknown pool type', { ...GOOD, pools: { gpu: { type: 'gpu' } } }],
    ['a root disk size that is not an integer', { ...GOOD, pools: { worker: { rootDiskGiB: 80.5 } } }],
    ['a value that is not in the list of allowed values', { ...GOOD, drain: { barePods: 'delete' } }],
    ['a duration that is a list', { ...GOOD, batchTimeout: ['30m'] }],
    ['a text instead of an object', 'prod-eu'],
  ])('CKS-01 refuses a spec with %s, like the parser of noderoll', (_, spec) => {
    expect(reader.safeParse(spec)).toMatchObject({ success: false })
    expect(parseRollout(spec)).toMatchObject({ ok: false })
  })
})

import type { z } from 'zod'
import type { RolloutSpec } from '../core/model/spec.ts'
import type { JsonSchema } from '../files/expected.ts'
import { PROVIDERS } from '../providers/table.ts'
import { providerOptions } from '../spec/fields.ts'
import { parseNewRollout } from '../spec/new-rollout.ts'
import { type OptionSchemas, providerProblems } from '../spec/provider-problems.ts'
import type { Parsed } from '../spec/read.ts'
import { type RolloutRequest, rolloutSchema, writtenJsonSchema } from '../spec/schema.ts'

type Defined<T> = { [Field in keyof T]: Exclude<T[Field], undefined> }
type Section<Providers extends OptionSchemas> = {
  [Name in keyof Providers]: Defined<{ provider: Name } & z.input<Providers[Name]['options']>>
}[keyof Providers]

/** A `RolloutRequest` in which the compiler also checks the name and the options of each provider. */
export type StrictRolloutRequest = Omit<RolloutRequest, 'machines' | 'etcd'> & {
  machines: Section<typeof PROVIDERS.machines>
  etcd?: Section<typeof PROVIDERS.etcd>
}

/** Like `parseNewRollout`, but also checks the options of the providers, as a worker does. */
export function parseStrictRollout(request: unknown): Parsed<RolloutSpec> {
  const parsed = parseNewRollout(request)
  if (Object(request).drainNodes !== undefined) return parsed

  const ofProviders = Object.entries(PROVIDERS).flatMap(([field, providers]) => {
    const { data } = providerOptions.safeParse(Object(request)[field])
    return data === undefined ? [] : providerProblems(field, data, providers)
  })
  if (ofProviders.length === 0) return parsed
  return { ok: false, problems: [...(parsed.ok ? [] : parsed.problems), ...ofProviders] }
}

/** The JSON Schema of a spec, with the options of each provider. */
export function strictJsonSchema(): JsonSchema {
  const { properties = {}, required = [], ...schema } = writtenJsonSchema(rolloutSchema)
  for (const [field, providers] of Object.entries<OptionSchemas>(PROVIDERS)) {
    const oneOf = Object.entries(providers).map(([name, { options }]) => sectionSchema(name, options))
    properties[field] = { ...Object(properties[field]), oneOf }
  }
  const anyOf = [{ required: ['machines'] }, { required: ['drainNodes'] }]
  return { ...schema, properties, required: required.filter((field) => field !== 'machines'), anyOf }
}

function sectionSchema(provider: string, options: z.ZodType): JsonSchema {
  const { $schema: _, properties, required = [], ...schema } = writtenJsonSchema(options)
  return {
    ...schema,
    properties: { provider: { type: 'string', const: provider }, ...properties },
    required: ['provider', ...required],
  }
}

import type { z } from 'zod'
import type { Problem } from '../core/model/problem.ts'
import type { MachinesAccess } from '../core/model/spec.ts'
import { read } from './read.ts'

export type OptionSchemas = Readonly<Record<string, { readonly options: z.ZodType }>>

/** Checks the name and the options of the provider in the field `where`. */
export function providerProblems(where: string, access: MachinesAccess, providers: OptionSchemas): readonly Problem[] {
  const provider = Object.hasOwn(providers, access.provider) ? providers[access.provider] : undefined
  if (provider === undefined) {
    const fix = `write ${Object.keys(providers).join(' or ')}`
    return [{ where: `${where}.provider`, what: `${access.provider} is not a valid provider`, fix }]
  }
  const parsed = read(provider.options, access.options, [where])
  return parsed.ok ? [] : parsed.problems
}

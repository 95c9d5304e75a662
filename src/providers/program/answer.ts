import { z } from 'zod'
import { printableLine } from '../../core/text/printable.ts'
import { CONTRACT_VERSION, ERROR_KINDS, type ProgramAnswer, type Verb } from '../../ports/program.ts'
import { type Ended, ProgramFault } from './run.ts'

const name = z.string().min(1).max(300)
const sentence = z.string().transform((text) => printableLine(text.trim().slice(0, 600)))
const sentences = z.array(sentence).max(20).nullish()
const size = z.object({ cpu: z.int().positive(), memoryMiB: z.int().positive() })

const machine = size
  .extend({
    id: name,
    name: name.transform(printableLine),
    systemUuid: z.guid().toLowerCase().nullish(),
    providerId: name.nullish(),
    power: z.enum(['running', 'stopped', 'starting', 'stopping', 'unknown']),
    whyUnknown: sentence.nullish(),
    busy: sentence.nullish(),
    offering: name.nullish(),
    rootDiskGiB: z.number().nonnegative().transform(Math.floor).nullish(),
    refusals: sentences,
    warnings: sentences,
    newSize: size.nullish(),
    host: z.object({ name: sentence, freeMemoryMiB: z.number() }).nullish(),
  })
  .refine(({ systemUuid, providerId }) => systemUuid || providerId, 'needs systemUuid or providerId')

const failure = z.object({ kind: z.enum(ERROR_KINDS), message: sentence }).nullish()

const answer = z.object({
  version: z.literal(CONTRACT_VERSION),
  machines: z
    .array(machine)
    .refine((all) => new Set(all.map(({ id }) => id)).size === all.length, 'two machines have the same id')
    .nullish(),
  error: failure,
  operation: z.string().min(1).max(2_000).nullish(),
  operationError: failure,
})

/** Throws a `ProgramFault`. It never quotes the output, which can contain secrets. */
export function readAnswer(verb: Verb, { stdout, crash }: Ended): ProgramAnswer {
  let json: unknown
  try {
    json = JSON.parse(stdout)
  } catch {
    throw new ProgramFault(crash ?? 'did not print exactly one JSON object')
  }
  return checkAnswer(verb, json, crash)
}

export function checkAnswer(verb: Verb, json: unknown, crash: string | null = null): ProgramAnswer {
  const { data, error } = answer.safeParse(json)
  if (data?.error) return data
  if (crash !== null) throw new ProgramFault(crash)
  if (data && (data.machines || verb !== 'describe')) return data
  const { path, message } = error?.issues[0] ?? { path: ['machines'], message: 'is missing' }
  throw new ProgramFault(`printed an invalid answer (${path.join('.') || 'top level'}: ${message})`)
}

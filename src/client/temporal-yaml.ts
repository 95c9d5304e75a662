import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { closestMatch } from 'leven'
import { z } from 'zod'
import type { Problem } from '../core/model/problem.ts'
import { bytesOfFile } from '../files/bytes.ts'
import { asProblem } from '../files/file-error.ts'
import { type Document, readDocument, withLines } from '../files/read-document.ts'
import { didYouMean, type Parsed, read } from '../spec/read.ts'
import type { ClientConfigTLS } from './setting.ts'
import { defined, type Layer } from './setting.ts'

/** The file format of the Temporal CLI. Like the CLI, noderoll reads only the section `env`. */
const envFile = z.looseObject({
  env: z.record(z.string(), z.record(z.string(), z.string())),
})

type Flags = z.output<typeof envFile>['env'][string]

/** The Temporal CLI accepts these spellings of true and false. */
const ON = ['1', 't', 'T', 'true', 'True', 'TRUE']
const OFF = ['0', 'f', 'F', 'false', 'False', 'FALSE']

/** The flags that noderoll reads. The file may also have any other flag of the Temporal CLI. */
const USED = [
  ...['address', 'namespace', 'task-queue', 'ui-address', 'tls', 'tls-server-name'],
  ...['tls-ca', 'tls-cert', 'tls-key'].flatMap((name) => [`${name}-path`, `${name}-data`]),
]

/** The Temporal CLI accepts these flags in `temporal.yaml`, but noderoll does not. */
const REFUSED: Readonly<Record<string, Omit<Problem, 'where'>>> = {
  'api-key': { what: 'is a secret and must not be in a shared file', fix: 'set TEMPORAL_API_KEY' },
  'tls-key-data': { what: 'is a secret and must not be in a shared file', fix: 'set tls-key-path instead' },
  'grpc-meta': { what: 'has no effect in this file', fix: 'set TEMPORAL_GRPC_META_<NAME>' },
  'tls-disable-host-verification': {
    what: 'has no effect, because the SDK always verifies the host',
    fix: 'set tls-server-name or tls-ca-path',
  },
}

/**
 * Reads one environment from a file of the Temporal CLI. By default, reads the environment `default` of
 * `temporal.yaml`, if it exists.
 */
export function readEnvironment(folder: string, askedPath: string | null, askedName: string | null): Parsed<Layer> {
  const path = askedPath ?? join(folder, 'temporal.yaml')
  const shown = askedPath ?? 'temporal.yaml'
  const name = askedName ?? 'default'
  const from = `environment ${name} of ${shown}`
  if (!existsSync(path)) {
    if (askedPath === null && askedName === null) return { ok: true, value: { from } }
    return problem(shown, 'does not exist', 'write the path of an existing file after --env-file')
  }
  const file = readFile(path)
  if (!file.ok) return file
  const { environments, document } = file.value
  const flags = environments.get(name)
  if (flags !== undefined) {
    const problems = ignoredFlags(flags, name)
    return problems.length > 0 ? withLines({ ok: false, problems }, document) : toLayer(flags, from)
  }
  const known = [...environments.keys()].join(', ')
  if (askedName === null) {
    const unused = known === '' ? undefined : `${shown} has no environment default; choose one of ${known} with --env`
    return { ok: true, value: { from, unused } }
  }
  return problem(path, `has no environment ${name}`, known === '' ? 'add this environment' : `use one of ${known}`)
}

function readFile(path: string): Parsed<{ environments: ReadonlyMap<string, Flags>; document: Document }> {
  try {
    const document = readDocument(bytesOfFile(path), path, z.toJSONSchema(envFile))
    const parsed = withLines(
      read(envFile, { env: document.value === null ? {} : Object(document.value).env }),
      document,
    )
    if (parsed.ok) return { ok: true, value: { environments: new Map(Object.entries(parsed.value.env)), document } }
    const [first] = parsed.problems
    const what = `is not a valid environment file of the Temporal CLI: ${first?.where} ${first?.what}`
    return problem(path, what, 'use this structure: env: { ENVIRONMENT: { FLAG: VALUE } }')
  } catch (error) {
    return { ok: false, problems: [asProblem(error, 'environment file')] }
  }
}

/** Finds misspelt and empty flags. With the default instead, a rollout could start on the wrong server or queue. */
function ignoredFlags(flags: Flags, environment: string): Problem[] {
  const known = [...USED, ...Object.keys(REFUSED)]
  return Object.entries(flags).flatMap(([flag, value]): Problem[] => {
    const where = `env.${environment}.${flag}`
    if (value === '' && ['address', 'namespace', 'task-queue'].includes(flag))
      return [{ where, what: 'has no value', fix: 'write a value, or remove the line' }]
    const dashed = flag
      .replace(/^-+/, '')
      .replace(/_|(?<=[a-z])(?=[A-Z])/g, '-')
      .toLowerCase()
    const meant = closestMatch(dashed, known, { maxDistance: dashed.length < 6 ? 0 : 2 })
    return meant === undefined || meant in flags ? [] : [{ where, what: 'is not a known flag', fix: didYouMean(meant) }]
  })
}

function toLayer(flags: Flags, from: string): Parsed<Layer> {
  const problems = Object.keys(flags).flatMap((flag): Problem[] => {
    const refused = REFUSED[flag]
    return refused === undefined ? [] : [{ where: `${flag} in ${from}`, ...refused }]
  })
  if (flags.tls !== undefined && ![...ON, ...OFF].includes(flags.tls)) {
    const what = `${JSON.stringify(flags.tls)} is not a valid value`
    problems.push({ where: `tls in ${from}`, what, fix: 'write true or false' })
  }
  if (problems.length > 0) return { ok: false, problems }
  const text = (flag: string) => flags[flag] || undefined
  const value = {
    from,
    address: text('address'),
    namespace: text('namespace'),
    taskQueue: text('task-queue'),
    uiAddress: text('ui-address'),
    codec: text('codec-endpoint'),
    tls: toTls(flags, text),
  }
  return { ok: true, value }
}

function toTls(flags: Flags, text: (flag: string) => string | undefined): ClientConfigTLS | undefined {
  const source = (flag: string) => {
    const [path, data] = [text(`${flag}-path`), text(`${flag}-data`)]
    return path !== undefined ? { path } : data !== undefined ? { data } : undefined
  }
  const tls = defined({
    disabled: flags.tls === undefined ? undefined : OFF.includes(flags.tls),
    serverName: text('tls-server-name'),
    serverCACert: source('tls-ca'),
    clientCert: source('tls-cert'),
    clientKey: source('tls-key'),
  })
  return Object.keys(tls).length === 0 ? undefined : tls
}

function problem(where: string, what: string, fix: string): { ok: false; problems: Problem[] } {
  return { ok: false, problems: [{ where, what, fix }] }
}

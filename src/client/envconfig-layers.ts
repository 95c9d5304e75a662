import { existsSync, readFileSync } from 'node:fs'
import type { Problem } from '../core/model/problem.ts'
import type { Parsed } from '../spec/read.ts'
import type { Layer, Variables } from './setting.ts'
import { readCodecEndpoint, readProfile } from './temporal-profile.ts'

/** Unlike a variable, a file can change while a worker runs. */
const KEY_FILE = 'NODEROLL_TEMPORAL_API_KEY_FILE'

/** Reads the `TEMPORAL_*` variables and the TOML profile. */
export function readEnvconfig(env: Variables): Parsed<readonly Layer[]> {
  const given = present(env)
  const problems = checkVariables(given)
  const name = given.TEMPORAL_PROFILE ?? 'default'
  const file = given.TEMPORAL_CONFIG_FILE ?? 'temporal.toml in your configuration folder'
  // Returns the source of a setting. A variable overrides the profile.
  const from = (variable: string) =>
    Object.keys(given).some((one) => one.startsWith(variable.replace('*', '')))
      ? variable
      : `profile ${name} of ${file}`
  try {
    const profile = readProfile(given)
    const fix = `write a section [profile.${name}], or set TEMPORAL_PROFILE`
    if (profile === null && problems.length === 0) problems.push({ where: file, what: `has no profile ${name}`, fix })
    const { address, namespace, apiKey, tls, grpcMeta } = profile ?? {}
    const layers = [
      { from: from('TEMPORAL_ADDRESS'), address },
      { from: from('TEMPORAL_NAMESPACE'), namespace },
      { from: KEY_FILE, apiKey: keyIn(given[KEY_FILE], problems) },
      { from: from('TEMPORAL_CODEC_ENDPOINT'), codec: readCodecEndpoint(given) },
      { from: from('TEMPORAL_API_KEY'), apiKey },
      { from: from('TEMPORAL_TLS*'), tls },
      { from: from('TEMPORAL_GRPC_META_*'), grpcMeta },
      { from: 'NODEROLL_TASK_QUEUE', taskQueue: given.NODEROLL_TASK_QUEUE },
      { from: 'NODEROLL_UI_ADDRESS', uiAddress: given.NODEROLL_UI_ADDRESS },
    ]
    return problems.length === 0 ? { ok: true, value: layers } : { ok: false, problems }
  } catch (error) {
    // If variables have mistakes, report these mistakes instead of the error, because they may have caused it.
    if (problems.length > 0) return { ok: false, problems }
    const [line] = String(error instanceof Error ? error.message : error).split('\n')
    return { ok: false, problems: [{ where: file, what: `cannot be read: ${line}`, fix: 'correct this file' }] }
  }
}

/**
 * Removes empty variables, which Kubernetes manifests often contain. Keeps empty `TEMPORAL_GRPC_META_*` variables,
 * because each of them removes a gRPC header that the Temporal profile sets.
 */
export function present(env: Variables): Record<string, string> {
  const isSet = ([name, value]: [string, string | undefined]) =>
    value !== undefined && (value !== '' || name.startsWith('TEMPORAL_GRPC_META_'))
  return Object.fromEntries(Object.entries(env).filter(isSet)) as Record<string, string>
}

function keyIn(path: string | undefined, problems: Problem[]): string | undefined {
  if (path === undefined) return undefined
  try {
    const key = readFileSync(path, 'utf8').trim()
    if (/^[ -~]+$/.test(key)) return key
    problems.push({ where: KEY_FILE, what: `${path} contains no API key`, fix: 'write only the key, on one line' })
  } catch (error) {
    const what = `the file cannot be read (${(error as NodeJS.ErrnoException).code})`
    problems.push({ where: KEY_FILE, what, fix: 'correct the path' })
  }
  return undefined
}

function checkVariables(env: Readonly<Record<string, string>>): Problem[] {
  const problems: Problem[] = []
  const { TEMPORAL_TLS: tls, TEMPORAL_CONFIG_FILE: file } = env
  // For Temporal's SDK, only the values `true` and `1` are true. All other values are false, even `TRUE`.
  if (tls !== undefined && !['true', 'false', '1', '0'].includes(tls)) {
    problems.push({ where: 'TEMPORAL_TLS', what: `${tls} is not a valid value`, fix: 'write true or false' })
  }
  if (['1', 'true'].includes(env.TEMPORAL_TLS_DISABLE_HOST_VERIFICATION ?? '')) {
    problems.push({
      where: 'TEMPORAL_TLS_DISABLE_HOST_VERIFICATION',
      what: 'has no effect, because the SDK always verifies the host',
      fix: 'set TEMPORAL_TLS_SERVER_NAME or TEMPORAL_TLS_SERVER_CA_CERT_PATH',
    })
  }
  // If TEMPORAL_CONFIG_FILE names a missing file, noderoll must not fall back to localhost.
  if (file !== undefined && !existsSync(file)) {
    problems.push({ where: 'TEMPORAL_CONFIG_FILE', what: `${file} does not exist`, fix: 'correct the path' })
  }
  for (const kind of ['CLIENT_CERT', 'CLIENT_KEY', 'SERVER_CA_CERT']) {
    const [where, data] = [`TEMPORAL_TLS_${kind}_PATH`, `TEMPORAL_TLS_${kind}_DATA`]
    if (env[where] === undefined || env[data] === undefined) continue
    problems.push({ where, what: `cannot be used together with ${data}`, fix: 'remove one of the two variables' })
  }
  return problems
}

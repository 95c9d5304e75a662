import type { NativeConnectionOptions } from '@temporalio/worker'
import type { Problem } from '../core/model/problem.ts'
import type { Parsed } from '../spec/read.ts'
import { readEnvconfig } from './envconfig-layers.ts'
import { type ClientConfigTLS, defined, firstOf, type Layer, type Setting, type Variables } from './setting.ts'
import { connectionOptionsOf } from './temporal-profile.ts'
import { readEnvironment } from './temporal-yaml.ts'

/** The connection options from the command line. */
export interface ConnectionOptions {
  readonly env?: string
  readonly envFile?: string
  readonly address?: string
  readonly namespace?: string
  readonly taskQueue?: string
}

export interface Sources {
  readonly options: ConnectionOptions
  readonly env: Variables
  /** noderoll looks for `temporal.yaml` in this folder. */
  readonly folder: string
}

/** The checked settings for the connection to Temporal. */
export interface ConnectionSettings {
  readonly address: Setting<string>
  readonly namespace: Setting<string>
  readonly taskQueue: Setting<string>
  /** Address of Temporal's Web UI. Null if it is not configured. */
  readonly uiAddress: Setting<string> | null
  /** Options for `Connection.connect` and `NativeConnection.connect`. They contain secrets: never print them. */
  readonly connectionOptions: NativeConnectionOptions
  /** Every setting and its source, for the log. Secrets appear as `(secret)`. */
  readonly described: readonly (Setting<string> & { readonly name: string })[]
  /** Warnings about possible mistakes, such as an API key that is sent without encryption. */
  readonly notes: readonly string[]
  /** The entry of `notes` that advises an environment of `temporal.yaml`, if there is one. */
  readonly unusedFile?: string | undefined
}

const DEFAULTS = { address: '127.0.0.1:7233', namespace: 'default', taskQueue: 'noderoll' }

/**
 * Takes each setting from the first source that contains it: command line, environment variables, TOML profile,
 * `temporal.yaml`, defaults.
 */
export function connectionSettings({ options, env, folder }: Sources): Parsed<ConnectionSettings> {
  const { address, namespace, taskQueue } = options
  const typed: Layer = { from: 'command line', address, namespace, taskQueue }
  const envconfig = readEnvconfig(env)
  const path = options.envFile ?? (env.TEMPORAL_ENV_FILE || null)
  const environment = readEnvironment(folder, path, options.env ?? (env.TEMPORAL_ENV || null))
  if (!envconfig.ok || !environment.ok) {
    return { ok: false, problems: [envconfig, environment].flatMap((read) => (read.ok ? [] : read.problems)) }
  }
  return resolve([typed, ...envconfig.value, environment.value], environment.value)
}

function resolve(layers: readonly Layer[], environment: Layer): Parsed<ConnectionSettings> {
  const setting = (key: 'address' | 'namespace' | 'taskQueue') =>
    firstOf(layers, key) ?? { value: DEFAULTS[key], from: 'default' }
  const [address, namespace, taskQueue] = [setting('address'), setting('namespace'), setting('taskQueue')]
  const [apiKey, grpcMeta] = [firstOf(layers, 'apiKey'), firstOf(layers, 'grpcMeta')]
  const uiAddress = firstOf(layers, 'uiAddress')
  const tls = tlsOf(layers)
  const problems = mistakesIn(address, uiAddress, tls)
  if (problems.length > 0) return { ok: false, problems }
  const tlsFrom = (tls ?? apiKey)?.from ?? 'default'
  const described = [
    { name: 'address', ...address },
    { name: 'namespace', ...namespace },
    { name: 'task queue', ...taskQueue },
    { name: 'TLS', value: sayTls(tls, apiKey !== null), from: tlsFrom },
    ...(apiKey === null ? [] : [{ name: 'API key', value: '(secret)', from: apiKey.from }]),
    ...(grpcMeta === null
      ? []
      : [{ name: 'gRPC metadata', value: Object.keys(grpcMeta.value).join(', '), from: grpcMeta.from }]),
  ]
  const unusedFile = address.from === 'default' ? environment.unused : undefined
  const codec = firstOf(layers, 'codec')
  const notes = [
    ...(codec
      ? [`the payload codec (${codec.from}) has no effect: Temporal stores specs and results unencrypted`]
      : []),
    ...(unusedFile ? [unusedFile] : []),
    ...overruled({ address, namespace, taskQueue }, environment),
    ...(apiKey === null || tls === null ? [] : keyInTheOpen(address.value, tls)),
  ]
  try {
    const secrets = defined({ tls: tls?.value, apiKey: apiKey?.value, grpcMeta: grpcMeta?.value })
    const connectionOptions = connectionOptionsOf({ address: address.value, ...secrets })
    return {
      ok: true,
      value: { address, namespace, taskQueue, uiAddress, connectionOptions, described, notes, unusedFile },
    }
  } catch (error) {
    // A certificate or key file is not readable.
    const what = error instanceof Error ? error.message : String(error)
    return { ok: false, problems: [{ where: `TLS (${tlsFrom})`, what, fix: 'correct the path of the file' }] }
  }
}

/** Merges the TLS settings of all sources. So a certificate from a file works together with `TEMPORAL_TLS=true`. */
function tlsOf(layers: readonly Layer[]): Setting<ClientConfigTLS> | null {
  const defining = layers.filter((layer) => layer.tls !== undefined)
  if (defining.length === 0) return null
  const value: ClientConfigTLS = Object.assign({}, ...defining.toReversed().map((layer) => layer.tls))
  return { value, from: defining.map((layer) => layer.from).join(', ') }
}

function mistakesIn(
  address: Setting<string>,
  uiAddress: Setting<string> | null,
  tls: Setting<ClientConfigTLS> | null,
): Problem[] {
  const problems: Problem[] = []
  const add = (where: string, what: string, fix: string) => problems.push({ where, what, fix })
  if (!/^(\[[\da-fA-F:.]+\]|[\w.-]+)(:\d+)?$/.test(address.value)) {
    add(`address (${address.from})`, `${address.value} is not a valid address`, 'write host:port')
  }
  if (uiAddress !== null && !/^https?:\/\/[^/]/.test(uiAddress.value)) {
    const fix = 'write the URL of the Web UI, such as https://temporal.example.com'
    add(`address of the Web UI (${uiAddress.from})`, `${uiAddress.value} is not a valid URL`, fix)
  }
  // The SDK ignores a certificate without a key, and a key without a certificate. So report this mistake here.
  const { disabled = false, clientCert, clientKey } = tls?.value ?? {}
  if (!disabled && (clientCert === undefined) !== (clientKey === undefined)) {
    const [there, missing] = clientCert === undefined ? ['key', 'certificate'] : ['certificate', 'key']
    add(`TLS (${tls?.from})`, `has a client ${there}, but no client ${missing}`, 'set both the certificate and the key')
  }
  return problems
}

function sayTls(tls: Setting<ClientConfigTLS> | null, apiKey: boolean): string {
  if (tls === null) return apiKey ? 'on' : 'off'
  const { disabled, serverName, serverCACert, clientCert } = tls.value
  if (disabled === true) return 'off'
  const from = (source: typeof clientCert) => source && ('path' in source ? source.path : '(text)')
  const parts = { 'server name': serverName, CA: from(serverCACert), 'client certificate': from(clientCert) }
  return ['on', ...Object.entries(defined(parts)).map(([name, value]) => `${name} ${value}`)].join(', ')
}

/**
 * Warns if an environment variable or a TOML profile overrides `temporal.yaml`. The user could otherwise start a
 * rollout on the wrong server.
 */
function overruled(
  settings: Pick<ConnectionSettings, 'address' | 'namespace' | 'taskQueue'>,
  environment: Layer,
): string[] {
  return (['address', 'namespace', 'taskQueue'] as const).flatMap((key) => {
    const { value, from } = settings[key]
    const meant = environment[key]
    if (meant === undefined || meant === value || from === 'command line') return []
    const name = key === 'taskQueue' ? 'task queue' : key
    return [`using ${name} ${value} (${from}), not ${meant} (${environment.from})`]
  })
}

/** Warns if the API key is sent without encryption. This is not an error, because a local proxy may encrypt it. */
function keyInTheOpen(address: string, { value, from }: Setting<ClientConfigTLS>): string[] {
  if (value.disabled !== true || /^(127\.[\d.]+|localhost|\[::1\])(:\d+)?$/.test(address)) return []
  return [`the API key is sent to ${address} without encryption, because TLS is off (${from})`]
}

// Reads Temporal's "environment configuration". The package @temporalio/envconfig does the same, but would install a
// second, older copy of Temporal's SDK. A test compares the two.
import { readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import type { NativeConnectionOptions } from '@temporalio/worker'
import { parse } from 'smol-toml'
import { type ClientConfigProfile, type ClientConfigTLS, defined, type Pem, type Variables } from './setting.ts'

type PemName = 'client_cert' | 'client_key' | 'server_ca_cert'
type TlsText = 'server_name' | `${PemName}_${'path' | 'data'}`

interface Section {
  readonly address?: string
  readonly namespace?: string
  readonly api_key?: string
  readonly tls?: { readonly disabled?: boolean } & Readonly<Partial<Record<TlsText, string>>>
  readonly codec?: { readonly endpoint?: string }
  readonly grpc_meta?: Readonly<Record<string, string>>
}

/** Returns the profile, in which the variables override the file. Null if the file lacks the profile. */
export function readProfile(env: Variables): ClientConfigProfile | null {
  const profiles = profilesIn(env.TEMPORAL_CONFIG_FILE ?? defaultFile(env))
  const section = profiles?.[env.TEMPORAL_PROFILE ?? 'default']
  if (profiles === undefined || (section === undefined && env.TEMPORAL_PROFILE)) return null
  return defined({
    address: env.TEMPORAL_ADDRESS ?? section?.address,
    namespace: env.TEMPORAL_NAMESPACE ?? section?.namespace,
    apiKey: env.TEMPORAL_API_KEY ?? section?.api_key,
    tls: tlsIn(section?.tls, env),
    grpcMeta: headersIn(section?.grpc_meta, env),
  })
}

export function readCodecEndpoint(env: Variables): string | undefined {
  const profiles = profilesIn(env.TEMPORAL_CONFIG_FILE ?? defaultFile(env))
  return env.TEMPORAL_CODEC_ENDPOINT ?? (profiles?.[env.TEMPORAL_PROFILE ?? 'default']?.codec?.endpoint || undefined)
}

/** Reads the certificate files. An API key turns TLS on, unless the profile turns it off. */
export function connectionOptionsOf({ address, apiKey, tls, grpcMeta }: ClientConfigProfile): NativeConnectionOptions {
  const plain = defined({ address, apiKey, metadata: grpcMeta })
  if (tls === undefined) return apiKey === undefined ? plain : { ...plain, tls: true }
  if (tls.disabled === true) return { ...plain, tls: false }
  const [serverRootCACertificate, crt, key] = [tls.serverCACert, tls.clientCert, tls.clientKey].map(
    (pem) => pem && new Uint8Array('path' in pem ? readFileSync(pem.path) : Buffer.from(pem.data)),
  )
  const clientCertPair = crt && key && { crt, key }
  return { ...plain, tls: defined({ serverNameOverride: tls.serverName, serverRootCACertificate, clientCertPair }) }
}

function defaultFile({ HOME, XDG_CONFIG_HOME, APPDATA }: Variables): string | undefined {
  const inFolder = (...parts: string[]): string => join(...parts, 'temporalio', 'temporal.toml')
  if (process.platform === 'win32') return APPDATA && inFolder(APPDATA)
  if (process.platform === 'darwin') return HOME && inFolder(HOME, 'Library', 'Application Support')
  if (XDG_CONFIG_HOME) return isAbsolute(XDG_CONFIG_HOME) ? inFolder(XDG_CONFIG_HOME) : undefined
  return HOME && inFolder(HOME, '.config')
}

function profilesIn(path: string | undefined): Readonly<Record<string, Section>> | undefined {
  try {
    return path ? (parse(readFileSync(path, 'utf8')).profile as Record<string, Section> | undefined) : {}
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {}
    throw error
  }
}

function tlsIn(written: Section['tls'], env: Variables): ClientConfigTLS | undefined {
  const text = (key: TlsText): string | undefined => env[`TEMPORAL_TLS_${key.toUpperCase()}`] ?? written?.[key]
  const pem = (name: PemName): Pem | undefined => {
    const [path, data] = [text(`${name}_path`), text(`${name}_data`)]
    if (path === undefined) return data === undefined ? undefined : { data }
    if (data === undefined) return { path }
    throw new Error(`both ${name}_path and ${name}_data are set`)
  }
  const tls = defined({
    disabled: env.TEMPORAL_TLS === undefined ? written?.disabled : !['1', 'true'].includes(env.TEMPORAL_TLS),
    serverName: text('server_name'),
    clientCert: pem('client_cert'),
    clientKey: pem('client_key'),
    serverCACert: pem('server_ca_cert'),
  })
  // Each mention of TLS turns it on, even an empty section.
  return written || env.TEMPORAL_TLS_DISABLE_HOST_VERIFICATION || Object.keys(tls).length > 0 ? tls : undefined
}

function headersIn(written: Section['grpc_meta'], env: Variables): Record<string, string> | undefined {
  const prefix = 'TEMPORAL_GRPC_META_'
  const variables = Object.entries(env).filter(([name]) => name.startsWith(prefix))
  if (written === undefined && variables.length === 0) return undefined
  // Temporal's package replaces one underscore in a name from the file, and two in that of a variable.
  const dashed = (name: string): string => name.toLowerCase().replace('_', '-')
  const headers = new Map(Object.entries(written ?? {}).map(([name, value]) => [dashed(name), value]))
  for (const [variable, value] of variables) {
    const name = dashed(dashed(variable.slice(prefix.length)))
    if (value) headers.set(name, value)
    else headers.delete(name)
  }
  return Object.fromEntries(headers)
}

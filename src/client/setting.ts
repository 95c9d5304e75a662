/** A certificate or a key. */
export type Pem = { path: string } | { data: string | Uint8Array }

export interface ClientConfigTLS {
  disabled?: boolean
  serverName?: string
  clientCert?: Pem
  clientKey?: Pem
  serverCACert?: Pem
}

/** The settings that all tools of Temporal share. */
export interface ClientConfigProfile {
  address?: string
  namespace?: string
  apiKey?: string
  tls?: ClientConfigTLS
  grpcMeta?: Record<string, string>
}

/** A value and its source. The worker logs both, so that operators can find the source of a wrong value. */
export interface Setting<T> {
  readonly value: T
  readonly from: string
}

interface Values extends Required<ClientConfigProfile> {
  readonly taskQueue: string
  /** Address of Temporal's Web UI. */
  readonly uiAddress: string
  /** The endpoint of a payload codec, which noderoll does not use. */
  readonly codec: string
  /** Why the settings in this source do not apply. */
  readonly unused: string
}

/** The connection settings from one source. For a missing value, noderoll uses the next source. */
export type Layer = { readonly from: string } & { readonly [K in keyof Values]?: Values[K] | undefined }

/** Environment variables, as in `process.env`. */
export type Variables = Readonly<Record<string, string | undefined>>

/** Returns the value of `key` from the first source that contains it. */
export function firstOf<K extends keyof Layer>(
  layers: readonly Layer[],
  key: K,
): Setting<NonNullable<Layer[K]>> | null {
  for (const layer of layers) {
    const value = layer[key]
    if (value !== undefined) return { value, from: layer.from }
  }
  return null
}

/** Removes undefined fields. Otherwise they would replace existing values when objects are merged. */
export function defined<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries) as { [K in keyof T]?: Exclude<T[K], undefined> }
}

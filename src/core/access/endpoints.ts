import type { Problem } from '../model/problem.ts'

/** Where the worker reads a secret: from a file, or from an environment variable. */
export interface SecretSource {
  readonly file?: string | undefined
  readonly env?: string | undefined
}

interface Address {
  readonly url: string | SecretSource
  readonly caFile?: string | undefined
  readonly bearerToken?: SecretSource | undefined
  readonly headers?: Readonly<Record<string, string | SecretSource>> | undefined
}

/** An HTTP service in the worker's access file. A spec contains only its name. */
export type Endpoint = Address &
  (
    | { readonly type: 'webhook'; readonly secret: SecretSource }
    | { readonly type: 'slack' }
    | { readonly type: 'prometheus'; readonly azureIdentity?: boolean | undefined }
  )

export type NamedEndpoints = Readonly<Record<string, Endpoint>>

export const ENDPOINT_NAME = /^[a-zA-Z0-9][\w-]{0,62}$/

/** The name of an endpoint in the field `where` of a spec, and the types that this field accepts. */
export interface EndpointUse {
  readonly where: string
  readonly name: string
  readonly types: readonly Endpoint['type'][]
}

export function endpointProblems(uses: readonly EndpointUse[], endpoints: NamedEndpoints): Problem[] {
  return uses.flatMap(({ where, name, types }) => {
    const fitting = Object.entries(endpoints).flatMap(([known, { type }]) => (types.includes(type) ? [known] : []))
    if (fitting.includes(name)) return []
    const add = 'add it to namedEndpoints in the access file (NODEROLL_ACCESS_FILE) of each worker'
    const fix = fitting.length === 0 ? add : `write ${fitting.join(' or ')}, or ${add}`
    return [{ where, what: `this worker has no ${types.join(' or ')} endpoint with the name ${name}`, fix }]
  })
}

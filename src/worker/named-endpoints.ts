import { isAbsolute } from 'node:path'
import { z } from 'zod'
import { ENDPOINT_NAME } from '../core/access/endpoints.ts'
import { AZURE_WORKSPACE_URL, azureScopeOf, isEndpointUrl } from '../providers/endpoints/resolve.ts'

const SOURCES = '{ env: NAME } or { file: /path }'

const path = z.string().refine(isAbsolute, 'must be an absolute path')
const variable = z.string().regex(/^[A-Za-z_]\w*$/, 'must be the name of an environment variable, without $')

/** The access file contains no secret, because the Helm chart stores it in a ConfigMap. */
const secret = z
  .strictObject(
    { env: variable.optional(), file: path.optional() },
    { error: ({ code }) => (code === 'invalid_type' ? `must be ${SOURCES}, because it is a secret` : undefined) },
  )
  .refine(({ env, file }) => (env === undefined) !== (file === undefined), `must be either ${SOURCES}`)

const url = z.string().refine(isEndpointUrl, 'must be an https:// or http:// address without a user name')

function badKey(message: string): { error: z.core.$ZodErrorMap } {
  return { error: ({ code }) => (code === 'invalid_key' ? message : undefined) }
}

const headers = z.record(
  z.string().regex(/^[\w-]+$/),
  z.union([z.string(), secret], `must be text, ${SOURCES}`),
  badKey('is not a valid name of an HTTP header'),
)

const address = {
  url: z.union([url, secret], `must be an address, ${SOURCES}`),
  caFile: path.optional(),
  bearerToken: secret.optional(),
  headers: headers.optional(),
}

const prometheus = z
  .strictObject({ type: z.literal('prometheus'), ...address, azureIdentity: z.boolean().optional() })
  .refine(({ azureIdentity, bearerToken }) => !(azureIdentity && bearerToken), {
    path: ['bearerToken'],
    error: 'cannot be used together with azureIdentity; remove one of them',
  })
  .refine(
    ({ azureIdentity, url }) =>
      !azureIdentity || typeof url !== 'string' || !isEndpointUrl(url) || azureScopeOf(url) !== null,
    {
      path: ['url'],
      error: `must be ${AZURE_WORKSPACE_URL}, because no other server may receive the token of azureIdentity`,
    },
  )

const endpoint = z.discriminatedUnion(
  'type',
  [
    z.strictObject({ type: z.literal('webhook'), ...address, secret }),
    z.strictObject({ type: z.literal('slack'), ...address, url: secret }),
    prometheus,
  ],
  { error: ({ code }) => (code === 'invalid_union' ? 'must be webhook, slack or prometheus' : undefined) },
)

/** The part `namedEndpoints` of the access file. */
export const namedEndpoints = z.record(
  z.string().regex(ENDPOINT_NAME),
  endpoint,
  badKey('is not a valid name; use at most 63 letters, digits, - and _'),
)

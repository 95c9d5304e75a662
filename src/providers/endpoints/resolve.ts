import { readFileSync } from 'node:fs'
import { Webhook } from 'standardwebhooks'
import type { Endpoint, SecretSource } from '../../core/access/endpoints.ts'
import { PortError } from '../../ports/errors.ts'

export type Variables = Readonly<Record<string, string | undefined>>

/** An endpoint with its secrets. Only `name` may appear in an error or a log. */
export interface Resolved {
  readonly name: string
  readonly url: URL
  readonly headers: Readonly<Record<string, string>>
  readonly ca: string | undefined
  readonly signer: Webhook | null
  /** Set if each request needs a token of the worker's Azure identity. */
  readonly azureScope: string | null
}

/** Standard Webhooks requires a key of at least 24 bytes, which are 32 characters of base64. */
const SIGNING_SECRET = /^(whsec_)?([A-Za-z\d+/]{4}){8,}([A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/

/** The query endpoint of an Azure Monitor workspace, in the public cloud, in Azure Government or in China. */
const AZURE_WORKSPACE = /\.(prometheus\.monitor\.azure\.(com|us|cn))$/
export const AZURE_WORKSPACE_URL = 'https://NAME.REGION.prometheus.monitor.azure.com'

/** Returns null for every other server, because it must not receive a token of the worker. */
export function azureScopeOf(url: string): string | null {
  const { protocol, hostname } = new URL(url)
  const audience = AZURE_WORKSPACE.exec(hostname)?.[1]
  return protocol === 'https:' && audience !== undefined ? `https://${audience}/.default` : null
}

export function isEndpointUrl(text: string): boolean {
  if (!/^https?:\/\/\S+$/i.test(text) || !URL.canParse(text)) return false
  const { username, password } = new URL(text)
  return username + password === ''
}

/** Reads the secrets for each request, because Kubernetes replaces the files of a Secret while the worker runs. */
export function resolve(name: string, endpoint: Endpoint, env: Variables): Resolved {
  const unusable = (field: string, why: string): PortError =>
    new PortError('refused', `the worker cannot use ${field} of endpoint ${name}: ${why}`, { onlyHere: true })
  const read = (field: string, source: string | SecretSource): string => {
    if (typeof source === 'string') return source
    const { file, env: variable = '' } = source
    let text: string | undefined
    try {
      text = (file === undefined ? env[variable] : readFileSync(file, 'utf8'))?.trim()
    } catch (error) {
      throw unusable(field, `could not read ${file} (${(error as NodeJS.ErrnoException).code})`)
    }
    if (!text) throw unusable(field, file === undefined ? `the variable ${variable} is not set` : `${file} is empty`)
    return text
  }
  const headerValue = (field: string, source: string | SecretSource): string => {
    const text = read(field, source)
    if (!/^[ -~]*$/.test(text)) throw unusable(field, 'it must be one line of ASCII text')
    return text
  }

  const url = read('url', endpoint.url)
  if (!isEndpointUrl(url)) throw unusable('url', 'it must be an https:// or http:// address without a user name')
  const usesAzure = endpoint.type === 'prometheus' && endpoint.azureIdentity === true
  const azureScope = usesAzure ? azureScopeOf(url) : null
  if (usesAzure && azureScope === null) throw unusable('azureIdentity', `its url must be ${AZURE_WORKSPACE_URL}`)
  const headers: Record<string, string> = {}
  for (const [header, source] of Object.entries(endpoint.headers ?? {}))
    headers[header.toLowerCase()] = headerValue(`headers.${header}`, source)
  if (endpoint.bearerToken) headers.authorization = `Bearer ${headerValue('bearerToken', endpoint.bearerToken)}`
  const secret = endpoint.type === 'webhook' ? read('secret', endpoint.secret) : null
  if (secret !== null && !SIGNING_SECRET.test(secret))
    throw unusable('secret', 'it must be at least 24 bytes as base64, such as the output of: openssl rand -base64 32')
  const ca = endpoint.caFile && read('caFile', { file: endpoint.caFile })
  return { name, url: new URL(url), headers, ca, azureScope, signer: secret === null ? null : new Webhook(secret) }
}

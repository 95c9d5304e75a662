import type { PipelineRequest, PipelineResponse } from '@azure/core-rest-pipeline'
import { PortError } from '../../ports/errors.ts'

/** Azure's mandatory MFA asks for these claims. */
const USUAL_CLAIMS = btoa(JSON.stringify({ access_token: { acrs: { essential: true, values: ['p1'] } } }))

/** Returns the claims for a new login if this response demands MFA. Other challenges only ask for a fresh token. */
export function mfaClaimsIn({ status, headers, bodyAsText }: PipelineResponse): string | undefined {
  if (status !== 401 && status !== 403) return undefined
  const claims = mfaClaims(headers.get('www-authenticate') ?? '')
  return claims ?? (/aka\.ms\/MFAforAzure/i.test(bodyAsText ?? '') ? USUAL_CLAIMS : undefined)
}

/** Finds the claims in a header, or in an error of the SDK. They become part of a command, so only base64 counts. */
export function mfaClaims(text: string): string | undefined {
  const [, claims = ''] = /(?:\bclaims="|--claims-challenge )([A-Za-z\d+/=]{1,400})["\s]/.exec(text) ?? []
  return /"(acrs|amr)"/.test(Buffer.from(claims, 'base64').toString()) ? claims : undefined
}

/** Reads the tenant from the access token, which need not be readable. Only an id may become part of a command. */
export function tenantOf({ headers }: PipelineRequest): string | undefined {
  const payload = headers.get('authorization')?.split('.')[1] ?? ''
  return /"tid":\s*"([\da-f-]{36})"/i.exec(Buffer.from(payload, 'base64url').toString())?.[1]
}

interface Demand {
  readonly what: string
  readonly claims: string
  readonly scope: string
  /** MFA in one tenant does not count in another. */
  readonly tenant: string | undefined
  readonly isStart: boolean
}

/** Azure has not acted. Only a start waits for the login, because its failure would leave the VM off. */
export function mfaError({ what, claims, scope, tenant, isStart }: Demand): PortError {
  const login = `az login${tenant === undefined ? '' : ` --tenant ${tenant}`} --claims-challenge ${claims} --scope ${scope}`
  const message = `Azure needs a login with MFA to ${what}; run: ${login}`
  return isStart ? new PortError('throttled', message) : new PortError('refused', message, { notAllowed: true })
}

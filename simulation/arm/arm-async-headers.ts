import type { ArmSettings } from './arm-settings.ts'
import type { ArmOperation } from './arm-state.ts'
import type { ArmWrite } from './arm-write.ts'

/** Returns the headers with which ARM announces a long-running operation. */
export function asyncHeaders(
  { subscriptionId, location, retryAfterSeconds }: ArmSettings,
  { origin, fault, call }: ArmWrite,
  operation: ArmOperation,
  withLocation: boolean,
  withRetryAfter: boolean,
): Record<string, string> {
  if (fault?.kind === 'noAsyncHeader') return {}
  const disk = operation.change.kind.endsWith('Disk')
  const path = `${origin}/subscriptions/${subscriptionId}/providers/Microsoft.Compute/locations/${location}/${disk ? 'DiskOperations' : 'operations'}/${operation.id}`
  const version = call.query.get('api-version') ?? '2024-11-01'
  // Like Azure, return a long, signed URL for polling. Clients must use this URL unchanged.
  const signature = `t=${operation.startedAt}&c=${'MIIHhzCCBm'.repeat(300)}&s=${'x'.repeat(342)}&h=${operation.id.replaceAll('-', '')}`
  const url = (more: string) => `${path}?p=${operation.id}${more}&api-version=${version}&${signature}`
  return {
    'azure-asyncoperation': url(''),
    ...(withLocation ? { location: url('&monitor=true') } : {}),
    ...(disk ? {} : { 'azure-asyncnotification': 'Enabled' }),
    ...(withRetryAfter ? { 'retry-after': String(retryAfterSeconds) } : {}),
    'x-ms-request-id': operation.id,
  }
}

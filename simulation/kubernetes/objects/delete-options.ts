import { isJsonObject } from './api-object.ts'

/** The delete options that the simulation supports. Dependent objects are always deleted in the background. */
export interface DeleteOptions {
  readonly gracePeriodSeconds?: number
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string }
  /** If true, the server checks the request but stores nothing. */
  readonly dryRun?: boolean
}

/** Reads the options from the body of a delete request, or from the `deleteOptions` of an eviction. */
export function readDeleteOptions(body: unknown): DeleteOptions {
  if (!isJsonObject(body)) return {}
  const { gracePeriodSeconds, preconditions, dryRun } = body
  return {
    ...(typeof gracePeriodSeconds === 'number' ? { gracePeriodSeconds } : {}),
    ...(isJsonObject(preconditions) ? { preconditions } : {}),
    ...(Array.isArray(dryRun) && dryRun.includes('All') ? { dryRun: true } : {}),
  }
}

import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ArmRequest } from '../../../simulation/arm/arm-log.ts'
import { SCALE_SET_CALLS } from '../../../simulation/arm/scale-sets/scale-set-calls.ts'
import { installOav } from './tools.ts'

const VALIDATED_VERSION = '2024-07-01'

/** The OpenAPI files in this repository do not describe these calls, so the validator cannot check them. */
const UNDESCRIBED = new Set<string>([
  ...['operation', 'other', 'skus', 'listDisks', 'getDisk', 'updateDisk', 'createDisk', 'deleteDisk'],
  ...['getPlacementGroup', 'getAvailabilitySet', 'availabilitySetSizes', 'getHostGroup', 'listAutoscaleSettings'],
  ...['getGalleryImage', 'getMarketplaceImage'],
  ...SCALE_SET_CALLS.map(([, , call]) => call),
])

interface Verdict {
  readonly errors: readonly { readonly code?: string }[]
  readonly runtimeException?: object
}

export interface Validator {
  initialize(): Promise<void>
  validateLiveRequestResponse(pair: object): Promise<{
    readonly requestValidationResult: Verdict
    readonly responseValidationResult: Verdict
  }>
}

export interface Exchange {
  readonly method: string
  /** The path and the query, without the host. */
  readonly url: string
  readonly body: unknown
  readonly status: number
  readonly answerBody: unknown
}

export async function validatorIn(folder: string): Promise<Validator> {
  const { LiveValidator } = createRequire(join(folder, 'package.json'))('oav') as {
    LiveValidator: new (options: object) => Validator
  }
  const validator = new LiveValidator({
    directory: fileURLToPath(new URL('../../fixtures/azure/openapi', import.meta.url)),
    swaggerPathsPattern: ['specification/**/*.json'],
    git: { shouldClone: false },
    isPathCaseSensitive: false,
  })
  await validator.initialize()
  return validator
}

/** Validates one request and its response. Returns the violations of Microsoft's API description. */
export async function faultsOf(validator: Validator, exchange: Exchange): Promise<object[]> {
  const { method, body, status, answerBody } = exchange
  const url = new URL(exchange.url, 'https://management.azure.com')
  url.searchParams.set('api-version', VALIDATED_VERSION)
  const result = await validator.validateLiveRequestResponse({
    liveRequest: {
      ...{ method, url: url.href, headers: { 'content-type': 'application/json' } },
      ...(body === null || body === undefined ? {} : { body }),
      query: Object.fromEntries(url.searchParams),
    },
    liveResponse: {
      statusCode: String(status),
      headers: { 'content-type': 'application/json' },
      ...(answerBody === undefined || answerBody === null ? {} : { body: answerBody }),
    },
  })
  const request = `${status} ${method} ${exchange.url.slice(0, 160)}`
  return [result.requestValidationResult, result.responseValidationResult].flatMap((one) =>
    // Ignore wrong upper or lower case in enum values, because Azure returns these values as the client wrote them.
    [
      ...one.errors.filter(({ code }) => code !== 'ENUM_CASE_MISMATCH'),
      ...(one.runtimeException === undefined ? [] : [one.runtimeException]),
    ].map((fault) => ({
      request,
      fault,
    })),
  )
}

export function isDescribed({ call, answer }: ArmRequest): boolean {
  return !UNDESCRIBED.has(call) && answer === 'sent'
}

export function exchangeOf({ method, url, body, status, answerBody }: ArmRequest): Exchange {
  return {
    method,
    url,
    body,
    status: status ?? 0,
    answerBody: JSON.parse(JSON.stringify(answerBody ?? null)),
  }
}

/**
 * Returns the errors that Microsoft's validator finds in these requests and responses. If several requests differ only
 * in their values, checks only one of them.
 */
export async function trafficFaults(requests: readonly ArmRequest[]): Promise<object[]> {
  const shapes = new Map<string, ArmRequest>()
  for (const request of requests.filter(isDescribed)) {
    const { method, call, status, body, answerBody } = request
    shapes.set(JSON.stringify([method, call, status, shapeOf(body), shapeOf(answerBody)]), request)
  }
  // If the validator cannot be installed, report no violations. test/real/microsoft.test.ts then reports the reason.
  const folder = shapes.size === 0 ? null : await installOav()
  if (typeof folder !== 'string') return []
  const validator = await validatorIn(folder)
  const faults = await Promise.all([...shapes.values()].map((request) => faultsOf(validator, exchangeOf(request))))
  return faults.flat()
}

function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) return [...new Set(value.map((one) => JSON.stringify(shapeOf(one))))]
  if (typeof value !== 'object' || value === null) return typeof value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, shapeOf(one)]))
}

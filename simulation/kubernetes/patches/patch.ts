import { parse } from 'yaml'
import { ApiError, badRequest } from '../objects/api-error.ts'
import { isJsonObject, type JsonObject } from '../objects/api-object.ts'
import { jsonPatch } from './json-patch.ts'
import { mergePatch } from './merge-patch.ts'
import { strategicMergePatch } from './strategic-merge-patch.ts'

/** The parsed patch of a PATCH request. */
export interface Patch {
  /** True if the patch may create an object that does not exist yet. */
  readonly mayCreate: boolean
  apply(stored: JsonObject): JsonObject
}

const APPLY = 'application/apply-patch+yaml'

/**
 * Parses the patch in a request. Throws `ApiError` 415 for an unsupported content type, and 400 if the body does not
 * match its content type. The simulation does not record field owners, so server-side apply works like a strategic
 * merge patch.
 */
export function readPatch(contentType: string, text: string): Patch {
  switch (contentType.split(';')[0]?.trim()) {
    case 'application/merge-patch+json':
      return patchOf(parsedJson(text), mergePatch)
    case 'application/strategic-merge-patch+json':
      return patchOf(parsedJson(text), strategicMergePatch)
    case 'application/json-patch+json': {
      const operations = parsedJson(text)
      return { mayCreate: false, apply: (stored) => jsonPatch(stored, operations) }
    }
    case APPLY:
      return { ...patchOf(parsedYaml(text), strategicMergePatch), mayCreate: true }
    default:
      throw new ApiError(415, 'UnsupportedMediaType', '415: Unsupported Media Type', {})
  }
}

function patchOf(body: unknown, merge: (stored: JsonObject, patch: JsonObject) => JsonObject): Patch {
  if (!isJsonObject(body)) throw badRequest('error decoding patch: the body is not an object')
  return { mayCreate: false, apply: (stored) => merge(stored, body) }
}

function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw badRequest('error decoding patch: the body is not JSON')
  }
}

function parsedYaml(text: string): unknown {
  try {
    return parse(text)
  } catch {
    throw badRequest('error decoding YAML')
  }
}

import { applyPatch, type Operation, Pointer } from 'rfc6902'
import { ApiError, badRequest } from '../objects/api-error.ts'
import { isJsonObject, type JsonObject } from '../objects/api-object.ts'

/**
 * Applies a JSON Patch (RFC 6902). Throws an `ApiError` with code 400 if the patch is not a list, or with code 422 if
 * an operation fails.
 */
export function jsonPatch(target: JsonObject, patch: unknown): JsonObject {
  if (!Array.isArray(patch)) {
    throw badRequest('error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp')
  }
  const patched = structuredClone(target)
  try {
    for (const operation of patch) {
      const [error] = applyPatch(patched, asOnApiServer(operation, patched))
      if (error) throw error
    }
  } catch {
    throw new ApiError(422, 'Invalid', 'the server rejected our request due to an error in our request', {})
  }
  return patched
}

/** Unlike the RFC, the API server takes a missing field of an existing object for null. */
function asOnApiServer(operation: Operation, object: JsonObject): Operation[] {
  const { parent, value } = Pointer.fromJSON(operation.path).evaluate(object)
  const isMissingField = isJsonObject(parent) && value === undefined
  if (isMissingField && operation.op === 'replace') return [{ ...operation, op: 'add' }]
  if (isMissingField && operation.op === 'test' && (operation.value ?? null) === null) return []
  return [operation]
}

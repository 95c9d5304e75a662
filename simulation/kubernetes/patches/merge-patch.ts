import { isJsonObject, type JsonObject } from '../objects/api-object.ts'

/**
 * Applies a JSON Merge Patch (RFC 7386): merges objects, removes fields that are null in the patch, and replaces all
 * other values.
 */
export function mergePatch(target: JsonObject, patch: JsonObject): JsonObject {
  const merged: Record<string, unknown> = { ...target }
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete merged[key]
    else merged[key] = isJsonObject(value) ? mergePatch(partOrNew(merged[key]), value) : value
  }
  return merged
}

function partOrNew(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {}
}

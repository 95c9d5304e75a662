import { fieldsOf, textsOf } from '../arm-rules.ts'
import type { ArmFields, ArmScaleSet } from './scale-set-state.ts'

/** A change of a scale set. Fields that are not set keep their values. */
export interface ScaleSetUpdate {
  readonly capacity?: number
  readonly size?: string
  readonly tags?: Readonly<Record<string, string>>
  /** A part of the field `properties` in ARM's format. */
  readonly properties?: ArmFields
}

/** Version that the simulator uses for the image version `latest`. */
const LATEST = '13.0.1'

/** Reads the body of a PATCH or PUT request. */
export function updateIn(body: unknown): ScaleSetUpdate {
  const { sku, tags, properties } = fieldsOf(body)
  const { name, capacity } = fieldsOf(sku)
  // Ignore the fields that only Azure can set. Clients may read a scale set and send all its fields back.
  const { provisioningState, uniqueId, timeCreated, ...writable } = fieldsOf(properties)
  return {
    ...(typeof capacity === 'number' ? { capacity } : {}),
    ...(typeof name === 'string' ? { size: name } : {}),
    ...(tags === undefined ? {} : { tags: textsOf(tags) }),
    properties: writable,
  }
}

/** Changes the scale set, but none of its instances. */
export function updateScaleSet(set: ArmScaleSet, update: ScaleSetUpdate): void {
  const model = () => JSON.stringify([set.size, set.tags, profileOf(set)])
  const all = () => JSON.stringify([set.capacity, set.size, set.tags, set.properties])
  const before = { model: model(), all: all() }
  set.size = update.size ?? set.size
  set.tags = { ...(update.tags ?? set.tags) }
  set.properties = merged(set.properties, update.properties ?? {})
  if (update.capacity !== undefined) {
    set.capacity = update.capacity
    set.staleCapacity = null
  }
  if (model() !== before.model) set.modelVersion += 1
  if (all() !== before.all) set.etag += 1
}

/** Merges objects as ARM does. Lists and references to other resources (`id`) are replaced. Null removes a field. */
export function merged(before: ArmFields, change: ArmFields): ArmFields {
  const result: Record<string, unknown> = { ...before }
  for (const [key, value] of Object.entries(change)) {
    if (value === null) delete result[key]
    else if (!isObject(value)) result[key] = value
    else result[key] = merged('id' in value ? {} : fieldsOf(before[key]), value)
  }
  return result
}

export function profileOf({ properties }: ArmScaleSet): ArmFields {
  return fieldsOf(properties.virtualMachineProfile)
}

export function isFlexible({ properties }: ArmScaleSet): boolean {
  return properties.orchestrationMode === 'Flexible'
}

export function osDiskOf(profile: ArmFields): ArmFields {
  return fieldsOf(fieldsOf(profile.storageProfile).osDisk)
}

/** Returns the version of an image from the marketplace or from a gallery. */
export function imageVersionOf(image: unknown): string {
  const { id, version } = fieldsOf(image)
  const found = /\/versions\/([^/]+)$/i.exec(String(id))?.[1] ?? version
  return typeof found === 'string' && found.toLowerCase() !== 'latest' ? found : LATEST
}

function isObject(value: unknown): value is ArmFields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

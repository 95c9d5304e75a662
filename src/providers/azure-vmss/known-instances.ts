import type { Freshness } from '../../ports/machines.ts'
import { operationOf } from '../azure/state.ts'
import type { Instance, ScaleSet } from './schema.ts'

/** A result, and the start of its read in monotonic milliseconds. */
interface Read<T> {
  readonly found: T
  readonly at: number
}

/** A list is trusted for half a minute for each page, so that its repetition uses less than half of noderoll's share. */
const REFILLS_PER_PAGE = 0.5
const PAGE_SIZE = 50
const MOST_REFILLS: Readonly<Record<Freshness, number>> = { now: 0, seconds: 1 / 3, recent: 2 }

/**
 * The instances of one scale set: the last list, corrected by the reads of single instances since then. Azure allows
 * only a few lists a minute, but many single reads.
 */
export class KnownInstances {
  readonly #refillMs: number
  #list: (Read<readonly Instance[]> & { readonly scaleSet: ScaleSet }) | null = null
  /** By instance id in lower case. Null means deleted. */
  readonly #singles = new Map<string, Read<Instance | null>>()
  readonly #changedAt = new Map<string, number>()

  constructor(refillMs: number) {
    this.#refillMs = refillMs
  }

  noteList(scaleSet: ScaleSet, found: readonly Instance[], at: number): void {
    this.#list = { scaleSet, found, at }
    for (const [id, single] of this.#singles) if (single.at < at) this.#singles.delete(id)
    for (const [id, changedAt] of this.#changedAt) if (changedAt < at) this.#changedAt.delete(id)
  }

  noteOne(id: string, found: Instance | null, at: number): void {
    if (at >= this.readAt(id)) this.#singles.set(id, { found, at })
  }

  /** Call this after each request that may have changed the instance. */
  noteChange(id: string): void {
    this.#changedAt.set(id, performance.now())
  }

  all(): Instance[] {
    return (this.#list?.found ?? []).flatMap(
      (listed) => (this.#singles.get(idOf(listed)) ?? { found: listed }).found ?? [],
    )
  }

  isChanged(instance: Instance): boolean {
    return (this.#changedAt.get(idOf(instance)) ?? -1) >= this.readAt(idOf(instance))
  }

  /** False if the list is too old, or if the scale set has changed since then other than by deletions. */
  fits(now: ScaleSet, freshness: Freshness): boolean {
    if (this.#list === null) return false
    const { scaleSet: then, found, at } = this.#list
    const refills = Math.min(MOST_REFILLS[freshness], Math.ceil(found.length / PAGE_SIZE) * REFILLS_PER_PAGE)
    if (performance.now() > at + refills * this.#refillMs || modelOf(now) !== modelOf(then)) return false
    return now.sku.capacity < then.sku.capacity || (now.sku.capacity === then.sku.capacity && now.etag === then.etag)
  }

  /** False if the capacity shows an instance that is unknown, or a deletion that is. The capacity can lag behind. */
  explains({ sku: { capacity } }: ScaleSet): boolean {
    const all = this.all()
    return all.filter((one) => operationOf(one) !== 'deleting').length <= capacity && capacity <= all.length
  }

  readAt(id: string): number {
    return this.#singles.get(id)?.at ?? this.#list?.at ?? 0
  }
}

export function idOf({ instanceId }: Instance): string {
  return instanceId.toLowerCase()
}

/** Only a tag shows new bootstrap data. */
function modelOf({ sku, virtualMachineProfile, tags }: ScaleSet): string {
  return JSON.stringify([sku.name, virtualMachineProfile, tags])
}

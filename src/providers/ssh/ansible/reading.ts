import { type Stats, statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { PortError } from '../../../ports/errors.ts'
import { readText, unreadable } from '../configuration.ts'
import { looksLikeJson } from './json.ts'
import { MIB, MOST } from './limits.ts'

export const FIELD = 'machines.inventory'
/** Some file systems store times so coarsely. Within this time, a second edit can leave no trace. */
const CLOCK_STEP_MS = 2_000
/** With more entries, a check in each call of the provider would be too slow. */
const FEW_ENTRIES = 100
const CHECK_MANY_MS = 3_000

/** One read of an inventory. It enforces the limits, and can tell later whether the files are still the same. */
export class Reading {
  readonly #stamps = new Map<string, string>()
  #bytes = 0
  #bytesWithoutJson = 0
  #checkedAt = 0

  /** Call this before the read of each file and folder, so that an edit during the read counts as a change. */
  async visit(path: string): Promise<Stats> {
    const found = await stat(path).catch(unreadable(path, FIELD))
    this.#stamps.set(path, Math.abs(Date.now() - found.ctimeMs) < CLOCK_STEP_MS ? 'too new' : stampOf(found))
    this.#checkedAt = performance.now()
    if (this.#stamps.size > MOST.entries) throw tooLarge(path, `${MOST.entries} files and folders`)
    return found
  }

  async textOf(path: string, found: Stats): Promise<string> {
    if (!found.isFile()) throw new PortError('refused', `${path} is not a regular file; remove it, or correct ${FIELD}`)
    this.#bytes += found.size
    if (this.#bytes > MOST.totalMiB * MIB) throw tooLarge(path, `${MOST.totalMiB} MiB`)
    const text = await readText(path, FIELD)
    if (!looksLikeJson(text)) this.#bytesWithoutJson += found.size
    if (this.#bytesWithoutJson > MOST.withoutJsonMiB * MIB)
      throw tooLarge(path, `${MOST.withoutJsonMiB} MiB of YAML and INI`)
    return text
  }

  isCurrent(): boolean {
    if (this.#stamps.size > FEW_ENTRIES && performance.now() - this.#checkedAt < CHECK_MANY_MS) return true
    try {
      for (const [path, stamp] of this.#stamps) if (stampOf(statSync(path)) !== stamp) return false
    } catch {
      // The next read reports the reason.
      return false
    }
    this.#checkedAt = performance.now()
    return true
  }
}

function stampOf({ dev, ino, size, mtimeMs, ctimeMs }: Stats): string {
  return `${dev} ${ino} ${size} ${mtimeMs} ${ctimeMs}`
}

function tooLarge(path: string, limit: string): PortError {
  const fix = `move other files out of its folder, or set ${FIELD} to a file with only the hosts of this cluster`
  return new PortError('refused', `with ${path}, the inventory has more than ${limit}; ${fix}`)
}

import type { ArmAnswer } from './arm-answer.ts'
import type { ArmCallName } from './arm-calls.ts'

const FROM = '$skiptoken'

/**
 * Calls whose responses ARM splits into pages. Lists of the VM sizes for a VM, an availability set or a location always
 * fit on one page.
 */
const PAGED = new Set<ArmCallName>(['listVms', 'listDisks', 'skus', 'usages', 'listScaleSets', 'listInstances'])

/** Returns one page of a list. Like ARM, adds the full URL of the next page. */
export function pageOf(call: ArmCallName, given: ArmAnswer, url: URL, pageSize: number): ArmAnswer {
  const items = (given.body as { readonly value?: unknown } | undefined)?.value
  if (!PAGED.has(call) || given.status !== 200 || !Array.isArray(items)) return given
  const from = Number(url.searchParams.get(FROM) ?? 0)
  const to = from + pageSize
  const next = new URL(url)
  next.searchParams.set(FROM, String(to))
  const body = { value: items.slice(from, to), ...(to < items.length ? { nextLink: next.href } : {}) }
  return { ...given, body }
}

import type { Story } from './story.ts'

export const NEW_SIZE = 'large'
export const KEPT_SIZE = 'medium'
/** As the `size` of a bad change: the fault comes with a patch instead. */
export const PATCHED = 'patched'
const OLD_SIZES = ['small', 'tiny', 'micro']

/** Returns the sizes of w-1, w-2 and so on. */
export function firstSizesOf({ nodes = 3, control = 0, kept = 0, pools = [], init }: Story): string[] {
  const ofPools = init ? pools.flatMap((count, at) => Array<string>(count).fill(OLD_SIZES[at] ?? 'small')) : []
  return Array.from({ length: nodes }, (_, at) => (at < nodes - kept ? (ofPools[at - control] ?? 'small') : KEPT_SIZE))
}

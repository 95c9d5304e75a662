/** Maximum number of names in one list of a Temporal payload. */
export const MOST_NAMES = 100

export function bounded<T>(list: readonly T[]): readonly T[] {
  return list.length <= MOST_NAMES ? list : list.slice(0, MOST_NAMES)
}

/** Maximum number of reasons in a failure message. Temporal stores each message several times. */
const MOST_REASONS = 10

/** Joins reasons, for example `w-1 is not ready; w-2 is not ready; 4,898 more`. */
export function sayReasons(why: readonly string[], most = MOST_REASONS): string {
  const left = why.length - most
  const shown = why.slice(0, most).join('; ')
  return left > 0 ? `${shown}; ${left.toLocaleString('en-US')} more` : shown
}

/** Returns, for example, `1 node` or `2 nodes`. */
export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`
}

/** Lists names, for example `w-1, w-2 and 3 more`. Set `of` to the total number if `names` is not complete. */
export function sayNames(names: readonly string[], most = 5, of = names.length): string {
  if (of === most + 1 && names.length === of) return names.join(', ')
  const shown = names.slice(0, most).join(', ')
  return of > most ? `${shown} and ${of - Math.min(most, names.length)} more` : shown
}

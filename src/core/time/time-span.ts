const UNITS = [
  ['d', 86_400, 'h', 3_600],
  ['h', 3_600, 'm', 60],
  ['m', 60, 's', 1],
] as const

/** Returns the two largest units, for example `2d 3h` or `4m 10s`. */
export function sayTimeSpan(seconds: number): string {
  const whole = Math.round(seconds)
  for (const [unit, size, smallUnit, smallSize] of UNITS) {
    const rest = Math.floor((whole % size) / smallSize)
    if (whole >= size) return `${Math.floor(whole / size)}${unit}${rest === 0 ? '' : ` ${rest}${smallUnit}`}`
  }
  return `${whole >= 10 ? whole : Math.max(0, Math.round(seconds * 10) / 10)}s`
}

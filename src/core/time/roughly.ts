/** Formats a duration as `45 min`, `1 h 40 min`, `14 h` or `3 days`. */
export function roughly(seconds: number): string {
  const minutes = Math.ceil(seconds / 60)
  if (minutes < 60) return `${minutes} min`
  if (minutes >= 48 * 60) return `${Math.round(minutes / (24 * 60))} days`
  const rounded = minutes >= 5 * 60 ? Math.round(minutes / 60) * 60 : Math.round(minutes / 5) * 5
  return `${Math.floor(rounded / 60)} h${rounded % 60 === 0 ? '' : ` ${rounded % 60} min`}`
}

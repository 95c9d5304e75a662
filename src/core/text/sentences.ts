// Joins and shortens sentences. These functions know names and punctuation, but none of the words.

/** A mark and an open change store only the start of a long reason. */
const COMPARED_LENGTH = 200

export function withoutFullStop(text: string): string {
  return text.replace(/[.\s]+$/, '')
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

export function isCapitalized(text: string): boolean {
  return /^[A-Z]/.test(text)
}

/** `name` is that of a node, a file or a placeholder. */
export function mentions(text: string, name: string): boolean {
  return text.includes(name)
}

/** True if the text names a field of this section of the spec. */
export function mentionsField(text: string, section: string): boolean {
  return new RegExp(String.raw` ${section}\.\w`).test(text)
}

/** The result is equal for texts that differ only in this name. */
export function withoutName(text: string, name: string): string {
  return text.replaceAll(name, '\0')
}

/** True if the text already gives this reason. */
export function repeats(text: string, reason: string): boolean {
  return text.includes(withoutFullStop(reason).slice(0, COMPARED_LENGTH))
}

/** Joins two errors. The second often has the same reason, which then stands only once. */
export function sayBoth(first: string, second: string): string {
  const [same, reason] = ['for the same reason', first.slice(Math.max(0, first.indexOf(': ')))]
  return `${first}; ${second.replace(`(${first})`, `(${same})`).replace(`: ${first}`, ` ${same}`).replace(reason, ` ${same}`)}`
}

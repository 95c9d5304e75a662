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

/** The result is equal for texts that differ only in this name. */
export function withoutName(text: string, name: string): string {
  return text.replaceAll(name, '\0')
}

/** True if the text already gives this reason. */
export function repeats(text: string, reason: string): boolean {
  return text.includes(withoutFullStop(reason).slice(0, COMPARED_LENGTH))
}

/** Returns the cause of a second failure, with its colon. If the first has given that cause, it stands only once. */
export function sayCauseAfter(first: string, cause: string): string {
  return repeats(first, cause) ? ' for the same reason' : `: ${cause}`
}

/** Quotes a text, if a shell would not take it as one plain argument. */
export function inShell(text: string): string {
  return /^[\w./:@=+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}

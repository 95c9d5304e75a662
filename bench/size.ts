/** With `--tiny`, a benchmark only shows that it still works. Its figures then mean nothing. */
export function sized<T>({ full, tiny }: { readonly full: T; readonly tiny: T }): T {
  return process.argv.includes('--tiny') ? tiny : full
}

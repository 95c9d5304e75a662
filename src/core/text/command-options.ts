/** Returns every value of a command-line option, written as `--name=value` or as `--name value`. */
export function options({ command }: { readonly command: readonly string[] }, name: string): string[] {
  const start = `--${name}=`
  return command.flatMap((one, at) => {
    if (one.startsWith(start)) return [one.slice(start.length)]
    return command[at - 1] === `--${name}` ? [one] : []
  })
}

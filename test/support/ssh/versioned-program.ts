import { readFileSync } from 'node:fs'

/** Returns a copy of `sleep` whose `--version` prints a Kubernetes version. This needs no compiler. */
export function programOfVersion(version: string): Buffer {
  const program = readFileSync('/bin/sleep')
  // GNU coreutils prints "sleep (GNU coreutils) 9.1". Make it print only the middle part, after a fixed text.
  const replace = (text: string, by: string): void => {
    const at = program.indexOf(`${text}\0`)
    if (at < 0) throw new Error('this test needs the program sleep of GNU coreutils')
    program.write(`${by}\0`, at)
  }
  replace('%s (%s) %s\n', 'Kube%.s%s\n')
  replace('GNU coreutils', `rnetes ${version}`)
  return program
}

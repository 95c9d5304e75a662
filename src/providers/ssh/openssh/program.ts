import { execFile } from 'node:child_process'
import { printableLine } from '../../../core/text/printable.ts'
import { PortError } from '../../../ports/errors.ts'

const LIMIT_MS = 30_000

export type Options = Readonly<Record<string, string | number | undefined>>

/** Returns options of ssh_config(5) as arguments of `ssh`. The first value of an option applies. */
export function asArguments(options: Options): string[] {
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : ['-o', `${name}=${value}`]))
}

/** Returns a path as the value of an option. */
export function asPath(path: string): string {
  return `"${path.replace(/["\\]/g, '\\$&').replaceAll('%', '%%')}"`
}

/** Runs a program of OpenSSH that connects to no host, and returns its output. */
export function ask(program: 'ssh' | 'ssh-keygen', args: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { env, timeout: LIMIT_MS }, (error, output, errors) => {
      // `ssh-keygen -F` ends with code 1 if it finds nothing.
      if (error === null || (error.code === 1 && errors === '')) return resolve(output)
      if (typeof error.code !== 'number' && error.code !== 'ENOENT')
        return reject(
          new PortError('unreachable', `could not run ${program}: ${error.code ?? 'it did not end in time'}`),
        )
      const why =
        error.code === 'ENOENT'
          ? 'it is not on the PATH; install the OpenSSH client (openssh-client) where noderoll runs'
          : `${printableLine(errors.trim()).slice(0, 300)}; ${remedyFor(errors)}`
      reject(new PortError('refused', `could not run ${program}: ${why}`, { notAllowed: true }))
    })
  })
}

function remedyFor(errors: string): string {
  return errors.includes('No user exists for uid')
    ? 'run the worker as a user who is in /etc/passwd, such as 65532 in the image'
    : 'correct the SSH configuration'
}

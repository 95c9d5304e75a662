import { SudoPassword } from './password.ts'

/** One for the whole process, as its environment is. But child processes would inherit a variable of the environment. */
let own: SudoPassword | null = null

/** Sets the password of the user who runs this command. A shared worker has none. */
export function useSudoPassword(password: string): void {
  own = new SudoPassword(password)
}

export function ownSudoPassword(): SudoPassword | null {
  return own
}

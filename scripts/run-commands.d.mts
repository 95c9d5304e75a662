export interface Command {
  readonly part: string
  readonly words: readonly string[]
  /** Test files, which follow the words. */
  readonly files?: readonly string[]
  /** Defaults for variables that the user has not set. */
  readonly env?: Readonly<Record<string, string>> | undefined
  /** True if the command prints `N passed, N failed`. Any other command counts as one test. */
  readonly printsCount?: boolean
  /** For a command that must fail: the text that it must print. */
  readonly failsWith?: string
}

export interface TimeLimits {
  readonly eachMinutes: number
  readonly totalMinutes: number
}

export function runCommands(
  commands: readonly Command[],
  limits: TimeLimits,
  write: (text: string) => void,
): Promise<boolean>

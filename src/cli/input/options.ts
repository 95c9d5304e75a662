import { userInfo } from 'node:os'
import { type Command, Option } from 'commander'
import type { ConnectionOptions } from '../../client/connection-settings.ts'
import { DEFAULT_SPEC, type KnownSpec } from '../output/known-spec.ts'
import { personalOptions } from './repeated-options.ts'

const FORMATS = ['text', 'json', 'yaml'] as const
export type Format = (typeof FORMATS)[number]

export interface SudoOptions {
  readonly askBecomePass?: true
  readonly becomePasswordFile?: string
}

export interface GlobalOptions extends ConnectionOptions, SudoOptions {
  readonly output: Format
  readonly local?: true
  /** No flag. It travels with the options from the reader of the spec to the output. */
  readonly knownSpec: KnownSpec
}

export interface RolloutOptions extends GlobalOptions {
  readonly workflowId?: string
}

export function addGlobalOptions(program: Command, knownSpec: KnownSpec): void {
  program
    .setOptionValue('knownSpec', knownSpec)
    .option('--env <name>', 'Use this environment from temporal.yaml (TEMPORAL_ENV)')
    .option('--env-file <path>', 'Read this temporal.yaml file (TEMPORAL_ENV_FILE)')
    .option('--address <host:port>', 'Use this Temporal server (TEMPORAL_ADDRESS)')
    .option('--namespace <name>', 'Use this Temporal namespace (TEMPORAL_NAMESPACE)')
    .option('--task-queue <name>', 'Use this task queue (NODEROLL_TASK_QUEUE)')
    .option('--local', 'Work without shared workers, as noderoll run does')
    .hook('preAction', (_, command) => knownSpec.useOptions(personalOptions(command.optsWithGlobals())))
    .addOption(
      new Option('-o, --output <format>', 'Output format: text, json or yaml (default: text)')
        .choices(FORMATS)
        .default('text'),
    )
}

/** The options have the same names as in Ansible. */
export function addSudoOptions(command: Command): void {
  command
    .addOption(
      new Option('-K, --ask-become-pass', 'Ask for the sudo password of SSH hosts').conflicts('becomePasswordFile'),
    )
    .option('--become-password-file <path>', 'Read the sudo password from this file')
}

export const specFileOption = () =>
  new Option('-f, --file <path>', `Read this spec (default: ${DEFAULT_SPEC}; - for stdin)`)

/** Creates the option `--pool`, which replaces the field `only` of the spec. */
export const poolOption = () =>
  new Option('--pool <name>', 'Roll only this pool; repeat --pool for several pools').argParser(
    (name: string, others: readonly string[] = []) => [...others, name],
  )

export const workflowIdOption = (about = 'Select the rollout with this workflow id') =>
  new Option('--workflow-id <id>', about)

export const byOption = () => new Option('--by <name>', 'Record who runs this command (default: your user name)')

/** Returns `--by` or the name of the current user. Null if the user id has no name, as in some containers. */
export function recordedName({ by }: { readonly by?: string }): string | null {
  const name = by ?? (process.env.SUDO_USER || process.env.USER)
  if (name) return name
  try {
    return userInfo().username
  } catch {
    return null
  }
}

export interface EndOptions {
  readonly requireAll?: true
}

export const requireAllOption = (): Option =>
  new Option('--require-all', 'Exit with 8 if a node is out of date or not included')

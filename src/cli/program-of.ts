import { Command, Help } from 'commander'
import { examplesOf } from './input/examples.ts'
import { insteadOf } from './input/guesses.ts'
import { addGlobalOptions } from './input/options.ts'
import { LAST_HELP } from './output/exit-codes.ts'
import type { KnownSpec } from './output/known-spec.ts'
import { foldLines, terminalWidth } from './output/layout.ts'
import { helpWithCommandsFirst } from './output/main-help.ts'
import { withOwnName } from './output/own-name.ts'
import { trustSystemCas } from './system-cas.ts'

/** The headings of `--help`, with their commands. */
export type CommandGroups = Readonly<Record<string, readonly ((program: Command) => void)[]>>

/** Gives these commands the global options, the help and the usage errors of noderoll. */
export function programOf(groups: CommandGroups, version: string, knownSpec: KnownSpec): Command {
  const program = new Command('noderoll')
    .description('Drain, resize, replace, patch and upgrade Kubernetes nodes, a few at a time')
    .version(version, '-V, --version', 'Print the version')
    .helpOption('-h, --help', 'Show this help')
    .exitOverride()
    .hook('preAction', () => trustSystemCas(process.env))
    .configureHelp({
      showGlobalOptions: true,
      formatHelp: helpWithCommandsFirst,
      commandUsage: (command) => withOwnName(Help.prototype.commandUsage(command)),
      subcommandTerm: (command) => command.name(),
      // Each description already contains the choices and the default value. Do not print them twice.
      optionDescription: ({ description }) => description,
      argumentDescription: ({ description }) => description,
    })
    .addHelpText('after', withOwnName(LAST_HELP))
  addGlobalOptions(program, knownSpec)
  for (const [heading, adds] of Object.entries(groups)) {
    program.commandsGroup(heading)
    for (const add of adds) add(program)
  }
  program.helpCommand('help [command]', 'Show the help of a command')
  for (const command of program.commands) command.addHelpText('after', withOwnName(examplesOf(command.name())))
  for (const command of [program, ...program.commands]) {
    command.configureOutput({
      outputError: (text, write) => write(`${sayUsageError(text, command)}\n`),
    })
  }
  return program
}

/** Rewrites an error message of Commander as one sentence that also contains a fix. */
function sayUsageError(text: string, command: Command): string {
  const [what = '', guess] = text
    .replace(/^error: /, '')
    .replace(/(?<=--(token|password))=.*'/, "'")
    .trim()
    .split('\n')
  const name = command.parent === null ? command.name() : `${command.parent.name()} ${command.name()}`
  const [, kind, unknown = ''] = /^unknown (command|option) '(.*)'$/.exec(what) ?? []
  const fix =
    insteadOf(unknown, kind === 'command' ? command.args.slice(1) : []) ??
    guess?.replace(/^\(Did/, 'did').replace(/\)$/, '') ??
    `for help, run: ${name} --help`
  return foldLines(`noderoll: ${what.replace(/\.$/, '')}; ${fix}`, terminalWidth(process.stderr))
}

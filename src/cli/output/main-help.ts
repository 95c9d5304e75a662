import { type Command, Help } from 'commander'

/** Commander prints options before commands. A new user needs the commands first. */
export function helpWithCommandsFirst(command: Command, helper: Help): string {
  const sections = Help.prototype.formatHelp.call(helper, command, helper).trimEnd().split('\n\n')
  const options = command.commands.length === 0 ? [] : sections.filter((one) => one.startsWith('Options:'))
  return `${[...sections.filter((one) => !options.includes(one)), ...options].join('\n\n')}\n`
}

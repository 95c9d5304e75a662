import { NAMES } from '../../core/text/commands-in-text.ts'

/** In a sentence, "noderoll worker" is a process. The scripts for completion know only the command `noderoll`. */
const COMMAND = new RegExp(
  String.raw`(?<=^|[ ("])(?<!\b(?:kubectl|let) )(?!(?<=\w )noderoll worker|noderoll completion)` +
    String.raw`noderoll (${NAMES}|--help|--version|\[options\])(?![\w-])`,
  'gm',
)

let spell = (command: string): string => `noderoll ${command}`

/** Sets how the user starts each command, for the rest of this process. */
export function spellCommands(how: (command: string) => string): void {
  spell = how
}

/** Messages are stored and sent with the name `noderoll`. A terminal shows the name that works there. */
export function withOwnName(text: string): string {
  return text.replace(COMMAND, (_, command: string) => spell(command))
}

/** False in the one file that has only the check. */
export function hasAllCommands(): boolean {
  return spell('check').endsWith('noderoll check')
}

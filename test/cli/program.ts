import type { Command } from 'commander'
import { createProgram } from '../../src/cli/program.ts'

/** Returns the noderoll program with commands that do nothing. The program still checks the command line. */
export function programWithoutActions(): Command {
  const program = createProgram()
  for (const command of program.commands) command.action(() => undefined)
  return program
}

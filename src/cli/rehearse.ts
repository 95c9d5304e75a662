import type { Command } from 'commander'
import { asRehearsal } from '../local/rehearsal/command.ts'

export function addRehearse(program: Command): void {
  asRehearsal(program.command('rehearse'))
}

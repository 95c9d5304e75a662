import type { Command } from 'commander'
import { asRehearsal } from '../local/rehearsal/command.js'

export function addRehearse(program: Command): void {
  asRehearsal(program.command('rehearse'))
}

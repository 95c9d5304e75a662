// The rehearsal of a driver (docs/reference/drivers.md). examples/rehearse-driver.mjs starts it.
import { Command } from 'commander'
import { asRehearsal } from './command.js'

await asRehearsal(new Command('rehearse-driver.mjs')).parseAsync()

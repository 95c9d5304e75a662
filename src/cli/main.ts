import { basename } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { withPlainSwitches } from './input/drain-options.ts'
import { withCommandFirst } from './input/guesses.ts'
import { spellCommands } from './output/own-name.ts'
import { createProgram } from './program.ts'
import { runProgram } from './run-program.ts'

// Start garbage collection earlier, because the lists of a large cluster would otherwise fill the memory.
setFlagsFromString('--heap-growing-percent=50')

// kubectl finds its plugins by this name. krew installs no command `noderoll`.
if (basename(process.env.NODEROLL_STARTED_AS ?? process.argv[1] ?? '') === 'kubectl-noderoll')
  spellCommands((command) => `kubectl noderoll ${command}`)

const argv = withCommandFirst(process.argv)
await runProgram(createProgram, argv.includes('drain') || argv.includes('uncordon') ? withPlainSwitches(argv) : argv)

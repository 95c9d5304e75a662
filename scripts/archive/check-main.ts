// The start of noderoll-check.mjs: the command line of noderoll with only the command `check`.
import { relative } from 'node:path'
import packageJson from '../../package.json' with { type: 'json' }
import { addCheck } from '../../src/cli/check.ts'
import { EXIT } from '../../src/cli/output/exit-codes.ts'
import { spellCommands } from '../../src/cli/output/own-name.ts'
import { programOf } from '../../src/cli/program-of.ts'
import { runProgram } from '../../src/cli/run-program.ts'
import { sayCommand } from '../../src/core/findings/reader.ts'
import { NAMES } from '../../src/core/text/commands-in-text.ts'

const [node = '', file = '', ...words] = process.argv
const [first = ''] = words
if (first !== 'check' && NAMES.split('|').includes(first)) {
  process.stderr.write(`noderoll: this file has only the check. For the command ${first}, install the whole noderoll\n`)
  process.exit(EXIT.usage)
}

const nearby = relative('.', file)
const start = sayCommand(['node', nearby.startsWith('..') ? file : nearby])
spellCommands((command) => (command === 'check' ? start : `noderoll ${command}`))
void runProgram(
  (knownSpec) => programOf({ 'Commands:': [addCheck] }, packageJson.version, knownSpec),
  [node, file, ...(first === 'check' ? [] : ['check']), ...words],
)

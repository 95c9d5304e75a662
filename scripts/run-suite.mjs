// `.ci/run` runs the suite `ci`, and `npm run test:release` the suite `release`. Further arguments select parts.
import { runCommands } from './run-commands.mjs'
import { commandsOf, testFiles } from './suites.mjs'

const LIMITS = {
  // On a new machine, one command also builds the control plane.
  ci: { eachMinutes: 40, totalMinutes: 85 },
  release: { eachMinutes: 180, totalMinutes: Number.POSITIVE_INFINITY },
}

const [suite, ...wanted] = process.argv.slice(2)
const commands = commandsOf(suite, testFiles())
const parts = [...new Set(commands.map(({ part }) => part))]
const unknown = wanted.find((part) => !parts.includes(part))
if (unknown === undefined) {
  const selected = commands.filter(({ part }) => wanted.length === 0 || wanted.includes(part))
  const isOk = await runCommands(selected, LIMITS[suite], (text) => process.stdout.write(text))
  process.exitCode = isOk ? 0 : 1
} else {
  console.error(`${unknown} is not a valid part. Use one or more of these: ${parts.join(', ')}`)
  process.exitCode = 2
}

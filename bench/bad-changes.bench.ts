import { UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { ensureCoreDns } from '../scripts/programs/coredns.mjs'
import { ensurePostgresImage } from '../scripts/programs/postgres-images.mjs'
import { CANNOT_RUN, runIsolated } from '../scripts/real-cluster.mjs'
import { readOptions } from './bad-changes/options.ts'
import { printFigures, printResult, problemsOf } from './bad-changes/report.ts'
import { type Result, runScenario } from './bad-changes/run-scenario.ts'
import { sized } from './size.ts'

const { tools, scenarios } = readOptions()

// The real cluster has its own network, so this program starts itself again in that network.
if (process.env.NODEROLL_ISOLATED === undefined) {
  if (scenarios.some((one) => one.kind === 'bad' && one.writeRows)) await ensurePostgresImage()
  const code = await runIsolated([...process.execArgv, ...process.argv.slice(1)], [UPGRADE], ensureCoreDns)
  process.exitCode = code === CANNOT_RUN ? sized({ full: code, tiny: 0 }) : code
} else {
  const problems: string[] = []
  for (const tool of tools) {
    const results: Result[] = []
    for (const scenario of scenarios) {
      console.error(
        `${tool.name}, ${scenario.name}: starts with these limits: ${tool.describeLimits(scenario.limitSeconds)}`,
      )
      const result = await runScenario(scenario, tool)
      printResult(tool, result)
      results.push(result)
    }
    printFigures(tool, results)
    problems.push(...problemsOf(tool, results))
  }
  if (problems.length > 0) throw new Error(problems.join('\n'))
}

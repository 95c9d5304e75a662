import { parseArgs } from 'node:util'
import { sized } from '../size.ts'
import { BAD_CHANGES } from './bad-scenarios.ts'
import { CAREFUL_LOOP } from './careful-loop.ts'
import { GOOD_CHANGES } from './good-scenarios.ts'
import { NODEROLL } from './noderoll.ts'
import type { Scenario } from './scenario.ts'
import type { Tool } from './tool.ts'

const SCENARIOS: readonly Scenario[] = [...BAD_CHANGES, ...GOOD_CHANGES]
const TINY_LIMIT_SECONDS = 30

/** Reads `[SCENARIO...] [--kubectl | --only-kubectl] [--tiny]`. */
export function readOptions(): { tools: readonly Tool[]; scenarios: readonly Scenario[] } {
  const flag = { type: 'boolean' } as const
  const options = { kubectl: flag, 'only-kubectl': flag, tiny: flag }
  const { values, positionals } = parseArgs({ options, allowPositionals: true })
  const full = positionals.length === 0 ? SCENARIOS : positionals.map(scenarioNamed)
  const tiny = full.slice(0, 1).map((scenario) => ({ ...scenario, limitSeconds: TINY_LIMIT_SECONDS }))
  const scenarios = sized({ full, tiny })
  if (values['only-kubectl']) return { tools: [CAREFUL_LOOP], scenarios }
  return { tools: values.kubectl ? [NODEROLL, CAREFUL_LOOP] : [NODEROLL], scenarios }
}

function scenarioNamed(name: string): Scenario {
  const scenario = SCENARIOS.find((one) => one.name === name)
  if (scenario !== undefined) return scenario
  throw new Error(`${name} is not a valid scenario; use ${SCENARIOS.map((one) => one.name).join(', ')}`)
}

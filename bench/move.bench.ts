import { parseArgs } from 'node:util'
import { inOwnNetwork } from './disruption/own-network.ts'
import { buildCommand } from './drain/command.ts'
import { measureMove } from './move/measure.ts'
import { SCENARIOS } from './move/scenarios.ts'
import { sized } from './size.ts'

// Moves workloads to a new pool of real nodes, with kubectl and with `noderoll drain --to`. See bench/README.md.
const { positionals } = parseArgs({ options: { tiny: { type: 'boolean' } }, allowPositionals: true })
const names = SCENARIOS.map(({ name }) => name)
const wanted = positionals.length > 0 ? positionals : sized({ full: names, tiny: names.slice(0, 2) })
const unknown = wanted.find((name) => !names.includes(name))
if (unknown !== undefined) throw new Error(`there is no scenario ${unknown}; choose from ${names.join(', ')}`)

await inOwnNetwork(buildCommand, async () => {
  let failures = 0
  for (const scenario of SCENARIOS) if (wanted.includes(scenario.name)) failures += await measureMove(scenario)
  if (failures > 0) throw new Error(`${failures} requests failed during noderoll's moves`)
})

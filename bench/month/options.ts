import { parseArgs } from 'node:util'
import { ROW_NAMES, type RowName } from './rows.ts'

export interface Options {
  readonly isReal: boolean
  readonly nodeCounts: readonly number[]
  readonly rows: readonly RowName[]
  /** For noderoll, instead of the limit that `init` writes. */
  readonly maxUnavailable: number | undefined
}

export const USAGE = 'Usage: month [NODES] [--tiny] [--real | [--only=ROW]... [--max-unavailable=N]]'
const FEWEST_NODES = 4

export function readOptions(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      real: { type: 'boolean', default: false },
      tiny: { type: 'boolean' },
      only: { type: 'string', multiple: true },
      'max-unavailable': { type: 'string' },
    },
  })
  const { real: isReal, tiny, only, 'max-unavailable': limit } = values
  if (isReal && (only ?? limit) !== undefined)
    throw new Error('--real runs only noderoll, with the spec from init; remove --only and --max-unavailable')
  if (positionals.length > 1) throw new Error(`too many arguments: ${positionals.join(' ')}; give one number of nodes`)
  const given = positionals.map((text) => integerOf(text, 'number of nodes', FEWEST_NODES))
  const usual = isReal ? [100] : [30, 100]
  const full = given.length > 0 ? given : usual
  return {
    isReal,
    nodeCounts: tiny ? [FEWEST_NODES] : full,
    rows: only?.map(rowNamed) ?? ROW_NAMES,
    maxUnavailable: limit === undefined ? undefined : integerOf(limit, 'value for --max-unavailable', 1),
  }
}

function integerOf(text: string, meaning: string, least: number): number {
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text)
  throw new Error(`${text} is not a valid ${meaning}; use an integer of at least ${least}`)
}

function rowNamed(text: string): RowName {
  const name = ROW_NAMES.find((one) => one === text)
  if (name !== undefined) return name
  throw new Error(`${text} is not a valid row; use ${ROW_NAMES.join(', ')}`)
}

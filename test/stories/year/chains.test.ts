import { expect, it } from 'vitest'
import { yearOf } from './draw-year.ts'
import { judgeYear } from './judge-year.ts'
import { playYear } from './play-year.ts'

const SEED = Number(process.env.NODEROLL_CHAIN_SEED ?? 1)
const CASES = Number(process.env.NODEROLL_CHAIN_CASES ?? 12)

it.each(Array.from({ length: CASES }, (_, at) => at + 1))(
  `gives no machine a size that nobody has asked for, in year %i of seed ${SEED}`,
  { timeout: 300_000 },
  async (number) => {
    const year = yearOf(SEED, number)

    expect(judgeYear(year, await playYear(year))).toEqual([])
  },
)

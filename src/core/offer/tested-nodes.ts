import type { NodeTest, TestedNodes } from '../model/test-pod.ts'
import { counted, sayNames } from '../text/lists.ts'

const MOST_GAPS = 4
const MOST_NAMES = 3
const OTHERS = 'not fully tested, for other reasons'

export function withTest(before: TestedNodes | undefined, node: string, { passed, gap }: NodeTest): TestedNodes {
  const { tested = 0, untested = 0, gaps = [] } = before ?? {}
  const counts = passed.length > 0 ? { tested: tested + 1, untested } : { tested, untested: untested + 1 }
  if (gap === undefined) return { ...counts, gaps }
  const why = gaps.length < MOST_GAPS || gaps.some((one) => one.why === gap) ? gap : OTHERS
  const { count = 0, names = [] } = gaps.find((one) => one.why === why) ?? {}
  const grown = { why, count: count + 1, names: [...names, node].slice(0, MOST_NAMES) }
  return { ...counts, gaps: [...gaps.filter((one) => one.why !== why), grown] }
}

export function sayTestedNodes({ tested, untested, gaps }: TestedNodes): string {
  const left = gaps.map(({ why, count, names }) => `${sayNames(names, MOST_NAMES, count)}: ${why}`)
  // Each untested node has a gap, too.
  const partly = Math.max(0, gaps.reduce((sum, { count }) => sum + count, 0) - untested)
  const passed = `test pod: passed on ${tested - partly} of ${counted(tested + untested, 'node')}`
  return [partly === 0 ? passed : `${passed}, ${partly} partly tested`, ...left].join('; ')
}

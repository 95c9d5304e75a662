import { describe, expect, it } from 'vitest'
import { readOptions } from '../../../bench/month/options.ts'

describe('the options of the benchmark month', () => {
  it.each([
    [[], { isReal: false, nodeCounts: [30, 100] }],
    [['--real'], { isReal: true, nodeCounts: [100] }],
    [['--real', '12'], { isReal: true, nodeCounts: [12] }],
    [['--tiny'], { nodeCounts: [4] }],
    [['18', '--only=noderoll', '--max-unavailable=2'], { nodeCounts: [18], rows: ['noderoll'], maxUnavailable: 2 }],
  ])('reads %j', (args, options) => {
    expect(readOptions(args)).toMatchObject(options)
  })

  it.each([
    [['3'], '3 is not a valid number of nodes'],
    [['4.5'], '4.5 is not a valid number of nodes'],
    [['30', '100'], 'give one number of nodes'],
    [['--only=puppet'], 'puppet is not a valid row; use noderoll, noderoll_third, careful'],
    [['--max-unavailable=0'], '0 is not a valid value for --max-unavailable'],
    [['--real', '--only=kured'], '--real runs only noderoll'],
    [['--rael'], "Unknown option '--rael'"],
  ])('refuses %j', (args, message) => {
    expect(() => readOptions(args)).toThrow(message)
  })
})

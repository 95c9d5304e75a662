import { expect, it } from 'vitest'
import { todaysName } from '../../../src/client/report/older-history.ts'
import { ACTIVITIES } from '../../../src/core/monitoring/steps.ts'
import { reportedStep } from '../../../src/core/report/node-stories.ts'

const rows = Object.values(ACTIVITIES)

it('activities with the same name in reports have the same colour', () => {
  const colours = new Map(rows.map(({ name, colour }) => [name, colour]))

  expect(rows.filter(({ name, colour }) => colours.get(name) !== colour)).toEqual([])
})

it.each([
  ['a current activity', 'removeMachine', 'delete machine'],
  ['an activity of an older version', todaysName('nextBatch'), 'choose nodes'],
  ['an activity that only a newer version has', 'polishOldMachine', 'polish old machine'],
])('a report names %s', (_, activity, name) => {
  const period = { start: '2026-01-01T00:00:00Z', end: '2026-01-01T00:00:01Z' }
  const rest = { attempts: 1, note: null, nodes: [], isSpare: false, isUndo: false, answer: null }

  expect(reportedStep({ activity, outcome: 'done', ...period, ...rest }).step).toBe(name)
})

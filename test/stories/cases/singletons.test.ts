import { expect, it } from 'vitest'
import { play } from '../case.js'
import type { App } from '../story.js'

const BOT: App = { name: 'bot', on: ['w-2'], prefers: 'w-1', start: 0, lock: 5 }
const SELECTORS = [{ namespace: 'default' }]

it.each<[string, Partial<App>, 'repair' | 'relax', unknown]>([
  ['ends soon', {}, 'repair', 'auto'],
  ['ends soon', {}, 'relax', 'auto'],
  ['ends soon', {}, 'repair', SELECTORS],
  ['never gets Ready', { start: 5, lock: 'crash' }, 'relax', 'auto'],
  ['never gets Ready, on an unchanged node', { on: ['w-1'], start: 5, lock: 'crash' }, 'repair', 'auto'],
])(
  'gets past a program whose second copy %s (%j), with the remedy of the kind %s: %j',
  async (_, app, follows, startFirst) => {
    const ends = await play({
      apps: [{ ...BOT, ...app }],
      hasNoControl: true,
      spec: { drain: { startFirst } },
      runs: [{}, { follows }],
    })

    expect(ends).toMatchObject([
      { said: expect.stringContaining('cannot run twice'), fewest: { bot: 1 } },
      { type: 'done', changed: ['w-1', 'w-2', 'w-3'] },
    ])
  },
)

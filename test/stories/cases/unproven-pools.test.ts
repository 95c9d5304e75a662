import { expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import type { App } from '../story.ts'
import { saying } from './words.ts'

const AGENT: App = { name: 'agent', kind: 'DaemonSet' }
const UNPROVEN = /no pod has proven/

it('says that no pod has proven a pool that runs only a DaemonSet', async () => {
  expect(await play({ nodes: 1, apps: [AGENT] })).toMatchObject([{ type: 'done', said: saying(UNPROVEN) }])
})

it.each<App>([AGENT, { name: 'web', on: ['w-2'] }])(
  'says that once after a trial whose node has stayed empty, and keeps the change open: $name',
  async (app) => {
    const [end] = await play({ nodes: 2, apps: [app], bad: { symptom: 'stuck' }, spec: { limit: 1, ...NO_TEST_POD } })

    expect(end).toMatchObject({ type: 'done', said: saying(UNPROVEN), result: { openChanges: [{ pool: 'worker' }] } })
    expect(end?.said.match(/pool worker/g)).toHaveLength(1)
    expect(end?.result?.openChanges?.[0]?.failure).toBeUndefined()
  },
)

it('does not say that if a Pending pod has started on the node of the trial', async () => {
  const ends = await play({ nodes: 2, apps: [{ name: 'web', pinnedTo: 'w-1' }], spec: { nodes: ['w-1'] } })

  expect(ends).toMatchObject([{ type: 'done', said: expect.not.stringMatching(UNPROVEN) }])
})

it('does not say that because a retry began with an empty node', async () => {
  const ends = await play({
    nodes: 2,
    apps: [AGENT, { name: 'web', prefers: 'w-2' }],
    life: [{ what: 'cancel', after: 'w-1 stops' }],
    runs: [{}, {}],
  })

  expect(ends).toMatchObject([
    { type: 'cancelled', changed: ['w-1'] },
    { type: 'done', said: expect.not.stringMatching(UNPROVEN) },
  ])
})

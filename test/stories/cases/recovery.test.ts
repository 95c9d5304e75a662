import { expect, it } from 'vitest'
import { EVICTS_FIRST, play } from '../case.ts'
import type { App, Story } from '../story.ts'
import { saying, UNHEALTHY } from './words.ts'

/** Its new pods need longer than `workloads.timeout`. */
const SLOW: App = { name: 'web', on: ['w-1', 'w-2'], start: 1_500 }

it.each([true, undefined] as const)(
  'stops before the second node if a pod does not recover; budget: %s',
  async (budget) => {
    const [end] = await play({ nodes: 2, apps: [{ ...SLOW, budget }] })

    const said = saying(/Deployment default\/web has 1 of 2 pods Ready: pod default\/web-\S+ on w-2 /)
    expect(end).toMatchObject({ type: UNHEALTHY, said, stopped: ['w-1'], cordoned: [], fewest: { web: 1 } })
    expect(end?.said).not.toContain('force')
  },
)

it('does not wait for such a pod after a cancel', async () => {
  const [end] = await play({ nodes: 2, apps: [SLOW], life: [{ what: 'cancel', before: 'awaitWorkloads' }] })

  expect(end).toMatchObject({ type: 'cancelled', changed: ['w-1'] })
  expect(end?.seconds).toBeLessThan(300)
})

it.each<[string, object]>([
  ['turns the check off', { recovery: 'ignore' }],
  ['skips the workload', { skip: [{ matchLabels: { app: 'web' } }] }],
])('finishes beside a broken workload if the spec %s', async (_, workloads) => {
  const story: Story = {
    nodes: 1,
    apps: [{ name: 'web' }],
    bad: { symptom: 'unready' },
    spec: { workloads, ...EVICTS_FIRST },
  }

  expect(await play(story)).toMatchObject([{ type: 'done', said: '', ready: { web: 0 } }])
})

import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { End, Story } from '../story.ts'

/** One node at a time, so the plan expects 50 minutes. The rollout itself is cancelled at once. */
function storyOf(more: Partial<Story> = {}): Story {
  const apps = [{ name: 'web', replicas: 20 }]
  return { nodes: 10, apps, runs: [{ plansFirst: true }], life: [{ what: 'cancel' }], ...more }
}

const notesOf = (plan: End['plan'] | undefined) => plan?.findings?.filter(({ code }) => code === 'fasterLimit')

it('names a flag that shortens a long rollout, and the plan with that flag has the promised time', async () => {
  const [slow] = await play(storyOf({ life: [] }))
  const [note] = notesOf(slow?.planBefore) ?? []
  const [, limit, minutes] = /--max-unavailable (\d+) .* (\d+) min/.exec(note?.reason ?? '') ?? []

  const [fast] = await play(storyOf({ life: [], spec: { overrideMaxUnavailable: Number(limit) } }))

  expect([note?.level, note?.fails, notesOf(slow?.plan)]).toEqual(['note', undefined, []])
  expect([fast?.type, fast?.planBefore?.expectedSeconds]).toEqual(['done', Number(minutes) * 60])
  expect(fast?.seconds).toBeLessThan(0.8 * (slow?.seconds ?? 0))
})

it.each<[string, Partial<Story>]>([
  ['the user has chosen the limit with the flag', { spec: { overrideMaxUnavailable: 1 } }],
  ['stages set the pace', { spec: { stages: [{ nodes: 1, soak: '1h' }] } }],
  ['it expects a failure', { apps: [{ name: 'web', replicas: 2, budget: true, pinnedTo: 'w-1' }] }],
])('names no faster flag if %s', async (_, more) => {
  const [end] = await play(storyOf(more))

  expect(end?.planBefore?.expectedSeconds).toBeGreaterThan(45 * 60)
  expect(notesOf(end?.planBefore)).toEqual([])
})

it('names no faster flag after a bad change has stopped', async () => {
  const runs = [{ plansFirst: true }, { plansFirst: true }]
  const [first, second] = await play(
    storyOf({ nodes: 14, machineSeconds: 300, life: [], bad: { symptom: 'crash' }, runs }),
  )

  expect(second?.planBefore?.expectedSeconds).toBeGreaterThan(45 * 60)
  expect([first, second].map((end) => notesOf(end?.planBefore)?.length)).toEqual([1, 0])
})

import { describe, expect, it } from 'vitest'
import { ALL, saying } from '../cases/words.ts'
import { playDrains } from '../drain/case.ts'
import { type DrainStory, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App } from '../story.ts'
import type { Joining } from '../world/machine.ts'

const WEB = { name: 'web', on: ALL }
const MODEL = { name: 'model', on: ['w-1'], usesGpu: true } as const
const CILIUM = 'node.cilium.io/agent-not-ready'
const UNTOUCHED = { wereCordoned: [], protected: [], marked: [], moves: [] }

/** The move begins five seconds after the nodes have joined, as with Terraform. */
async function move(joining: Partial<Joining>, fields: Partial<DrainStory> = {}, ...apps: App[]) {
  const steps = [{ do: 'drain', asked: { ...MOVE, soak: '10s' } }] as const
  const added = newPool(2, joining)
  const [end] = await playDrains({ apps: [WEB, DNS, ...apps], network: {}, added, addedBefore: 5, steps, ...fields })
  return end
}

describe('a move to a fresh pool', () => {
  it.each<[RegExp, Partial<Joining>, Partial<DrainStory>, ...App[]]>([
    [/not Ready/, { startUp: { ready: 200 } }, {}],
    [/taint node.cilium.io/, { taint: CILIUM, startUp: { taint: 200 } }, { addedBefore: 30 }],
    [/default\/model/, { startUp: { gpus: 200 } }, { addedBefore: 30, gpus: 1 }, MODEL],
  ])('waits, and says %s', async (words, joining, fields, ...apps) => {
    const end = await move(joining, fields, ...apps)

    expect(end.plan).toMatchObject({ refusals: [], predictedFailures: [] })
    expect(end.plan?.findings.filter(({ subject }) => subject === 'move')).toMatchObject([
      { code: 'newNodesStarting', reason: saying(words) },
    ])
    expect(end.verdict).toBe('all-clear')
    expect(end.moves[0]?.at).toBeGreaterThan(170)
    expect(end.moves[0]?.at).toBeLessThan(260)
  })

  it('gives no pod to a third pool meanwhile', async () => {
    const added = [...newPool(2, { startUp: { ready: 200 } }), { pool: 'third' }]
    const end = await move({}, { added, addedBefore: 60 })

    expect(end.moves[0]?.at).toBeGreaterThan(140)
  })

  it('refuses a pool that never gets well once it is ten minutes old, before the first cordon', async () => {
    const end = await move({ taint: CILIUM }, { addedBefore: 300 })

    expect(end).toMatchObject({ type: 'SettingsRefused', said: saying(/remove that taint/), ...UNTOUCHED })
    expect(end.seconds).toBeGreaterThan(290)
    expect(end.seconds).toBeLessThan(340)
  })

  it('checks the room after the wait', async () => {
    const end = await move({}, { room: 4, added: newPool(1) })

    expect(end).toMatchObject({ type: 'SettingsRefused', said: saying(/would find no room/), ...UNTOUCHED })
    expect(end.seconds).toBeLessThan(30)
  })

  it.each<[string, Partial<DrainStory>, ...App[]]>([
    ['a taint of an older pool', { addedBefore: 610 }],
    ['a pod that selects the old pool', {}, { name: 'legacy', pool: 'old' }],
  ])('refuses %s at once', async (_, fields, ...apps) => {
    const end = await move({ taint: CILIUM }, fields, ...apps)

    expect(end.plan?.refusals).not.toEqual([])
    expect(end).toMatchObject({ type: 'SettingsRefused', ...UNTOUCHED })
    expect(end.seconds).toBeLessThan(5)
  })

  it('does not wait for GPUs that no pod needs', async () => {
    const end = await move({ startUp: { gpus: 500 } }, { addedBefore: 30, gpus: 1 })

    expect(end.moves[0]?.at).toBeLessThan(60)
  })

  it('does not wait without an old node', async () => {
    const steps = [{ do: 'drain', asked: { ...MOVE, selector: 'pool=new', soak: '0s' } }] as const
    const end = await move({ taint: CILIUM }, { steps, hasNoControl: true })

    expect(end.plan?.findings.map(({ code }) => code)).not.toContain('newNodesStarting')
    expect(end.seconds).toBeLessThan(60)
  })

  it('ends its wait at a cancel', async () => {
    const end = await move({ taint: CILIUM }, { life: [{ what: 'cancel', at: 60 }] })

    expect(end).toMatchObject({ type: 'cancelled', ...UNTOUCHED })
    expect(end.seconds).toBeLessThan(100)
  })
})

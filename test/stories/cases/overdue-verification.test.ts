import { expect, it } from 'vitest'
import { play } from '../case.ts'
import { DNS } from '../draw-test-pod.ts'
import { PATCHED } from '../sizes.ts'
import type { App, Story } from '../story.ts'

const NODES = Array.from({ length: 12 }, (_, at) => `w-${at + 1}`)
const PATCH = { machines: { provider: 'ssh', nodes: NODES }, pools: {}, task: 'patch', overrideMaxUnavailable: 2 }

function twoAtOnce(job: object, ...more: App[]): Story {
  const apps = [{ name: 'web', replicas: 4 }, DNS, ...more]
  return { nodes: NODES.length, atOnce: 2, network: {}, apps, spec: { verify: { testPod: {} }, ...job } }
}

it.each([
  ['a resize with slow start', { slowStart: true }, 'large'],
  ['a resize without slow start', { slowStart: false }, 'large'],
  ['a patch', PATCH, PATCHED],
])('leaves the last nodes unchanged if one node of %s returns without a network', async (_, job, size) => {
  const [end] = await play({ ...twoAtOnce(job), bad: { symptom: 'no network', on: 'w-4', size } })

  expect(end).toMatchObject({ type: 'VerifyFailed', cordoned: ['w-4'] })
  expect(end?.changed.length).toBeLessThanOrEqual(9)
})

it.each([true, false])('goes on with both slots after a node that is only slow (slowStart: %s)', async (slowStart) => {
  const driver: App = { name: 'driver', kind: 'DaemonSet', isCritical: true, onlyOn: ['w-4'], start: 600 }
  const [end] = await play(twoAtOnce({ slowStart }, driver))

  expect(end).toMatchObject({ type: 'done', cordoned: [], changed: NODES })
  expect(end?.cordonedAtStops.slice(-4)).toContain(2)
})

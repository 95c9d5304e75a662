import { expect, it } from 'vitest'
import type { Change } from '../../../../src/core/model/change.ts'
import type { Crash } from '../../../../src/core/model/pods.ts'
import { emptyBaseline } from '../../../../src/core/workloads/baseline.ts'
import { isLooping, timingOf } from '../../../../src/core/workloads/pod-health.ts'
import { withSlowLoops } from '../../../../src/core/workloads/slow-crashes.ts'
import { surroundingsOf } from '../../../../src/core/workloads/surroundings.ts'
import { aPod } from '../../../support/builders.ts'

const DAY = 86_400
const plain = { ...surroundingsOf([], timingOf({ timeoutSeconds: 600 }), DAY * 1000), changed: new Map([['w-1', 0]]) }
const JUST_NOW = { touchedAt: new Date((DAY - 100) * 1000).toISOString() }

it.each<[string, boolean, { crash?: Partial<Crash>; change?: Partial<Change>; age?: number; away?: string[] }]>([
  ['in a calm cluster', true, {}],
  ['before a much longer run', false, { crash: { upSeconds: 1_200, beganSeconds: 1_920 }, age: 2_640 }],
  ['after hours without a crash', false, { age: DAY / 2 }],
  ['beside a drain', false, { away: ['w-2'] }],
  ['beside the change of a machine', false, { change: JUST_NOW }],
  ['beside that change, but for lack of memory', true, { change: JUST_NOW, crash: { reason: 'OOMKilled' } }],
  ['in an undo', false, { change: { isUndone: true } }],
])('takes two crashes within 12 minutes %s for a loop: %s', (_, loops, { crash, change, age = 1_450, away }) => {
  const pod = aPod({
    ageSeconds: age,
    crash: { count: 2, ranSeconds: 720, beganSeconds: 730, upSeconds: 10, ...crash },
  })
  const changes = [{ since: new Date(0).toISOString(), ...change } as Change]

  expect(isLooping(pod, withSlowLoops({ ...plain, inProgress: new Set(away) }, emptyBaseline('', 1), changes))).toBe(
    loops,
  )
})

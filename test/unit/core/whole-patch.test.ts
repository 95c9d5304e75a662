import { expect, it } from 'vitest'
import { checkRollout } from '../../../src/client/check-request.js'
import { isWholePatch } from '../../../src/core/tasks/whole-patch.js'

it.each<[object, boolean]>([
  [{ task: 'patch' }, true],
  [{ task: 'patch', skipNodes: ['w-1'] }, true],
  [{ task: 'patch', nodes: ['w-1'] }, false],
  [{ task: 'patch', limit: 1 }, false],
  [{ task: 'patch', only: ['worker'] }, false],
  [{ reboot: true }, false],
])('a success of %j counts as the last patch: %s', (job, counts) => {
  const machines = { provider: 'ssh', nodes: ['w-1', 'w-2'] }
  expect(
    isWholePatch(checkRollout({ cluster: 'prod', kubernetes: { context: 'prod' }, machines, rollout: true, ...job })),
  ).toBe(counts)
})

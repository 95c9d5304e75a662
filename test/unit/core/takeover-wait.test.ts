import { expect, it } from 'vitest'
import { checkRollout } from '../../../src/client/check-request.ts'
import { refusal, warning } from '../../../src/core/findings/finding.ts'
import { takeoverWaits } from '../../../src/core/tasks/takeover-wait.ts'

const spec = checkRollout({
  cluster: 'prod',
  kubernetes: { context: 'prod' },
  machines: { provider: 'ssh', nodes: ['w-1', 'w-2'] },
  task: { name: 'patch', timeout: '200s' },
  machineTimeout: '100s',
  rollout: true,
})
const busy = { ...refusal('cannotRunTask', 'w-1', 'busy'), passesAfter: 'task' as const }
const down = { ...refusal('cannotRunTask', 'w-2', 'silent'), passesAfter: 'boot' as const }

it.each([
  ['waits for a task and a reboot', [busy, down, warning('kuredRuns', 'kured', 'kured runs')], 99, 2],
  ['waits longer for a task', [busy], 199, 1],
  ['ends at task.timeout', [busy], 200, 0],
  ['ends at machineTimeout', [busy, down], 100, 0],
  ['does not wait beside a lasting refusal', [down, refusal('cannotRunTask', 'w-1', 'the disk is full')], 0, 0],
  ['does not wait without a refusal', [], 0, 0],
])('a takeover %s', (_, findings, waitedSeconds, count) => {
  expect(takeoverWaits(findings, spec, waitedSeconds)).toHaveLength(count)
})

import type { Client } from '@temporalio/client'
import { MockActivityEnvironment } from '@temporalio/testing'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { type Attempt, attempting, type HeartbeatDetails } from '../../src/activities/run/attempt.ts'
import type { Step } from '../../src/activities/run/define-step.ts'
import { withSlots } from '../../src/activities/run/slots.ts'
import { waitFor } from '../../src/activities/run/wait.ts'
import { asLastReport, isReportDue, type WaitReport } from '../../src/activities/run/wait-report.ts'
import { kubeletReport } from '../../src/activities/verify/kubelet-report.ts'
import type { RolloutActivities } from '../../src/api/activities.ts'
import { notYet } from '../../src/api/failures.ts'
import { PortError } from '../../src/ports/errors.ts'
import '../support/temporal/quiet-runtime.ts'

it('CKS-20 a step that waits for a day leaves signals for a cancel, even if its reasons always change', () => {
  const reports: WaitReport[] = []
  for (let second = 0; second < 24 * 3600; second++) {
    const now = { text: `${second} pods`, atMs: second * 1000 }
    if (isReportDue(now, reports.at(-1))) reports.push(now)
  }

  expect(reports.slice(0, 3).map(({ atMs }) => atMs)).toEqual([5_000, 35_000, 65_000])
  expect(reports.length).toBeLessThanOrEqual(20)
})

it('CKS-20 a step that alternates between waits and new errors for a day sends few reports', () => {
  const reports: WaitReport[] = []
  for (let second = 0; second < 24 * 3600; second++) {
    const now = { text: `${second}`, atMs: second * 1000, isError: second % 7 === 0 }
    if (isReportDue(now, reports.at(-1))) reports.push(asLastReport(now, reports.at(-1)))
  }

  expect(reports.length).toBeLessThanOrEqual(50)
})

describe('an error that a step retries', () => {
  type Try = (attempt: Attempt) => Promise<unknown>
  const fails: Try = () => Promise.reject(notYet('Unreachable', 'no response', null))
  const works: Try = async () => null
  const waits: Try = (attempt) => attempt.waitsFor(['a pod'])
  const repeatsByItself: Try = (attempt) => {
    const look = vi
      .fn()
      .mockRejectedValueOnce(new PortError('unreachable', 'no response'))
      .mockResolvedValue({ done: 1 })
    return waitFor(attempt, { look, limit: { seconds: 7200, fail: () => new Error() } })
  }
  const SHOWN = [expect.stringContaining('no response')]
  const AFTER_AN_HOUR = { workedMs: 3_600_000, lastReport: { text: 'a pod', atMs: 3_599_000 } }

  it.each<[string, string, HeartbeatDetails, Try[], unknown[]]>([
    ['is not shown if it passes at once', 'w-1', {}, [fails, fails, works], []],
    ['is shown after three attempts', 'w-1', {}, [fails, fails, fails], [SHOWN]],
    ['is shown once, until the step succeeds', 'w-1', {}, [...Array(7).fill(fails), works], [SHOWN, []]],
    ['is repeated for the whole rollout', '', {}, Array(7).fill(fails), [SHOWN, SHOWN]],
    ['gives way to the next wait', 'w-1', {}, [...Array(4).fill(fails), waits], [SHOWN, ['a pod']]],
    ['replaces a long wait at once', 'w-1', AFTER_AN_HOUR, [fails], [SHOWN]],
    ['does so also inside of a wait', 'w-1', AFTER_AN_HOUR, [repeatsByItself], [SHOWN, []]],
  ])('%s', async (_, subject, before, tries, expected) => {
    const shown: unknown[] = []
    const signal = async (_: string, { why }: { why: unknown }): Promise<number> => shown.push(why)
    const client = {
      workflow: { getHandle: () => ({ signal }) },
      withAbortSignal: (_: unknown, run: () => unknown) => run(),
    } as unknown as Client
    let heartbeatDetails = before
    for (const [index, one] of tries.entries()) {
      const environment = new MockActivityEnvironment(
        { attempt: index + 1, heartbeatDetails },
        { client: client as never },
      )
      environment.on('heartbeat', (details) => {
        heartbeatDetails = details
      })
      await environment.run(() => attempting(subject, one, { seconds: 7200 })).catch(() => null)
    }

    expect(shown).toEqual(expected)
  })
})

describe('the time limit of a step', () => {
  const failAfter = (workedMs: number) => {
    const lastWeek = Date.now() - 7 * 24 * 3600 * 1000
    const environment = new MockActivityEnvironment({
      attempt: 2,
      scheduledTimestampMs: lastWeek,
      heartbeatDetails: { workedMs },
    })
    const fail = () => Promise.reject(notYet('Unreachable', 'no response', 60))
    return environment.run(() => attempting('w-1', fail, { seconds: 600 }))
  }

  it('CKS-24 does not count a worker outage', async () => {
    await expect(failAfter(1_000)).rejects.toMatchObject({ message: 'no response', nonRetryable: false })
  })

  it('names the error of the last attempt if the next one hangs', async () => {
    const environment = new MockActivityEnvironment({ attempt: 2, heartbeatDetails: { lastError: 'exit code 1' } })

    const hanging = environment.run(() => attempting('w-1', () => new Promise(() => undefined), { seconds: 1 }))

    await expect(hanging).rejects.toThrow('exit code 1')
  })

  it('CKS-19 counts the work of earlier attempts, and the pause before the next', async () => {
    await expect(failAfter(550_000)).rejects.toMatchObject({ type: 'Unreachable', nonRetryable: true })
  })
})

it('CKS-24 a worker without a free slot postpones a drain, but starts a machine', async () => {
  let endDrain = (): void => undefined
  const blocked = new Promise<void>((resolve) => {
    endDrain = resolve
  })
  const steps = { drainNode: () => blocked.then(() => 'drained'), startMachine: async () => 'running' }
  const limited = withSlots(steps as unknown as RolloutActivities, 1)
  const run = (name: keyof typeof steps) =>
    new MockActivityEnvironment().run(async () => limited[name]({} as never, { seconds: 600 }))
  const first = run('drainNode')

  await expect(run('drainNode')).rejects.toMatchObject({ message: expect.stringContaining('--activity-slots') })
  expect(await run('startMachine')).toBe('running')
  endDrain()
  expect([await first, await run('drainNode')]).toEqual(['drained', 'drained'])
})

describe('the report of a restarted kubelet', () => {
  afterEach(() => vi.useRealTimers())

  it('CKS-18 is replaced by a wait for the node monitor if noderoll may not read Leases', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const leaseRenewal = () => Promise.reject(new PortError('refused', 'forbidden', { notAllowed: true, status: 403 }))
    const warnings = new Set<string>()
    const check = kubeletReport(
      { connections: { cluster: { leaseRenewal } }, attempt: {} } as unknown as Step,
      warnings,
    )

    vi.advanceTimersByTime(55_000)
    expect(await check('w-1')).toMatchObject({ againMs: 5_000 })
    vi.advanceTimersByTime(5_000)
    expect(await check('w-1')).toEqual({ done: true })
    expect([...warnings]).toEqual([expect.stringContaining('noderoll-node-leases')])
  })

  it('K2 does not take an expired login for a missing right', async () => {
    const leaseRenewal = () => Promise.reject(new PortError('refused', 'log in', { notAllowed: true, status: 401 }))
    const step = { connections: { cluster: { leaseRenewal } }, attempt: {} } as unknown as Step

    await expect(kubeletReport(step, new Set())('w-1')).rejects.toThrow('log in')
  })
})

import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { GlobalOptions } from '../../../src/cli/input/options.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { DrainQueue } from '../../../src/cli/session/drain-queue.ts'
import type { LocalSession } from '../../../src/cli/session/local-session.ts'
import type { Lock } from '../../../src/core/cluster/lock.ts'
import { sayHolder } from '../../../src/core/model/holder.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'

vi.mock('node:timers/promises', () => ({ setTimeout: async (ms: number) => void vi.advanceTimersByTime(ms) }))

const TARGET = { cluster: 'prod', kubernetes: { context: 'prod' } }
const DRAIN = { ...TARGET, drainNodes: { names: ['w-1'] } }
const REBOOT = { ...TARGET, machines: { provider: 'ssh', nodes: ['w-1'] }, reboot: true, rollout: true }
const [LOCKED, FREE] = [{ findings: [{ code: 'locked' }] }, { findings: [] }]

it.each([
  ['a drain plans again if the holder has ended since its plan', DRAIN, null, FREE],
  ['a drain keeps its refusal if the holder does not end by itself', DRAIN, 'an administrator', LOCKED],
  ['each other job keeps its refusal', REBOOT, null, LOCKED],
])('%s', async (_, request, holder, expected) => {
  const plans = [LOCKED, FREE] as unknown as PlanReport[]
  const queue = new DrainQueue(
    request as RolloutRequest,
    { output: 'text', knownSpec: new KnownSpec() } as GlobalOptions,
  )
  const [plan, read] = [async () => plans.shift() as PlanReport, async () => ({ holder }) as Lock]

  expect(await queue.planInTurn(plan, read, {} as LocalSession)).toBe(expected)
})

describe('the wait of a drain for the lock', () => {
  const [MINUTE_MS, TERRAFORM] = [60_000, { user: 'ci', computer: 'runner', change: 'drain pool=old' }]
  const ELSEWHERE = { client: { workflow: { getHandle: () => ({ describe: () => Promise.reject(new Error()) }) } } }

  /** Each holder has the same description, and keeps the lock for its number of minutes. */
  function waitBehind(minutes: readonly number[], spec: object): Promise<string> {
    vi.useFakeTimers({ toFake: ['performance', 'Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const read = async (): Promise<Lock> => {
      let leftMs = performance.now()
      const at = minutes.findIndex((own) => {
        leftMs -= own * MINUTE_MS
        return leftMs < 0
      })
      if (at === -1) return { holder: null }
      const holder = sayHolder({ server: 'other', namespace: 'default', workflowId: 'drain', firstRunId: `run-${at}` })
      return { holder, signOfLife: { ...TERRAFORM, at: new Date().toISOString(), count: 1, silentAfterSeconds: 60 } }
    }
    const options = { output: 'text', knownSpec: new KnownSpec() } as GlobalOptions
    const queue = new DrainQueue({ ...DRAIN, ...spec } as RolloutRequest, options)
    return queue.untilFree(read, ELSEWHERE as unknown as LocalSession)
  }

  it.each([
    ['outlasts a short --timeout', [3, 3], { drain: { timeout: '60s' } }],
    ['begins again with each holder', [50, 50, 50], {}],
    ['outlasts the soak of a move like its own', [150], { drainNodes: { selector: 'a=old', to: 'a=new', soak: '2h' } }],
    ['is as long as a long --timeout', [150], { drain: { timeout: '3h' } }],
  ])('%s', async (_, minutes, spec) => {
    expect(await waitBehind(minutes, spec)).toBe('freed')
  })

  it('ends if one holder stays for an hour, and names it', async () => {
    await expect(waitBehind([10, 61], {})).rejects.toMatchObject({
      kind: 'busy',
      message: expect.stringContaining('after 1h, prod is still locked by ci on runner (drain pool=old)'),
    })
  })
})

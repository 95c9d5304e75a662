import { describe, expect, it } from 'vitest'
import type { RolloutResult } from '../../src/api/results.js'
import { failureText, resultText } from '../../src/cli/result-text.js'

const result = (changes: Partial<RolloutResult>): RolloutResult => ({
  cluster: 'prod',
  outcome: 'failed',
  state: 'Alert',
  done: { count: 1, names: ['w-1'] },
  skipped: [],
  failed: [],
  leftCordoned: [],
  pools: [],
  warnings: [],
  capacity: null,
  lastError: null,
  ...changes,
})

describe('the printed result of a rollout', () => {
  const reason = 'the host has a broken disk'
  const failed = [{ node: 'w-2', step: 'start', type: 'MachineFailed', reason, outcome: 'it stays cordoned' }]
  const pools = [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 2, unavailable: 1, settings: null }] as const

  it('shows why a node failed only once, then the state of the node and the next step', () => {
    const ended = result({
      failed,
      pools,
      leftCordoned: [
        { name: 'w-2', pool: 'worker', why: `failed in start: ${reason}` },
        { name: 'w-3', pool: 'worker', why: 'another client has cordoned it' },
      ],
      lastError: `start failed: ${reason}`,
    })

    expect(resultText(ended).split('\n')).toEqual([
      'prod: failed, 1 node rolled (w-1); the cluster is Alert',
      '',
      'w-3 stays cordoned: another client has cordoned it',
      '',
      expect.stringMatching(/^POOL/),
      expect.stringMatching(/^worker/),
    ])
    expect(failureText(ended).split('\n')).toEqual([
      'the rollout of prod failed',
      '  w-2: the host has a broken disk',
      '  State: it stays cordoned',
      '  Next: fix the cause, then start the rollout again. It continues with the nodes that are still out of date',
    ])
  })

  it('recommends noderoll release if the rollout did not complete its release', () => {
    expect(failureText(result({ failed, state: null }))).toContain('then run: noderoll release --file SPEC')
  })

  it('offers the undo after a broken workload, unless the rollout has already undone its change', () => {
    const broken = failed.map((one) => ({ ...one, type: 'WorkloadsUnhealthy' }))

    expect(failureText(result({ failed: broken }))).toMatch(/already broken\n.*noderoll undo --file SPEC$/)
    expect(failureText(result({ failed: broken, undone: { count: 1, names: ['w-1'] } }))).not.toContain('undo')
  })

  it('mentions a skipped node only once', () => {
    const skipped = [{ name: 'w-3', pool: 'worker', why: 'its machine is stopped' }]
    const lastError = 'skipped: w-3 (its machine is stopped)'

    expect(resultText(result({ outcome: 'done', skipped, lastError })).match(/w-3/g)).toHaveLength(1)
  })

  it('shows who cancelled the rollout', () => {
    const text = resultText(result({ outcome: 'cancelled', state: 'Running', lastError: 'cancelled by ada' }))

    expect(text).toBe(
      'prod: cancelled, 1 node rolled (w-1); the cluster is Running\n\nthe rollout was cancelled by ada',
    )
  })
})

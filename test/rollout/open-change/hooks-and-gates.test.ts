import { expect, it } from 'vitest'
import { offerings } from '../../support/open-change/bad-change.ts'
import { NO_ERRORS, reading, startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { outcomeOf, rollRepeatedly, sayEnd } from '../../support/open-change/ends.ts'
import { stopMachine } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const pools = { worker: { offering: 'large' } }

useTimeSkipping()

describeRollout('a hook or a gate that has failed', {}, (bed) => {
  it('repeats a refused afterVerify before the next node', async () => {
    await bed.startCluster({ workers: 3 })
    let status = 400
    const { calls } = await startWorkerWithEndpoints(bed, () => ({ status, body: { reason: 'the smoke test fails' } }))
    const spec = bed.spec({ pools, hooks: { afterVerify: 'hook' } })

    const outcomes = await rollRepeatedly(bed, spec, 3)

    expect(outcomes).toEqual(['HookFailed', 'HookFailed', 'HookFailed'])
    expect(stopped(bed)).toEqual(['w-1'])

    status = 200

    expect(await rollRepeatedly(bed, spec, 1)).toEqual(['done'])
    expect(calls.map(({ body }) => body.data.node)).toEqual(['w-1', 'w-1', 'w-1', 'w-1', 'w-2', 'w-3'])
  })

  it('is not done while the gate fails, although the retry only starts a machine', async () => {
    await bed.startCluster({ workers: 1 })
    let errors = 0
    await startWorkerWithEndpoints(bed, () => reading(errors))
    beforeNth(bed, 'checkSoak', 1, async () => {
      errors = 1
      await stopMachine(bed, 'w-1')
    })
    const spec = bed.spec({ pools, gates: [NO_ERRORS], stages: [{ soak: '2s' }], checkInterval: '1s' })

    const outcomes = await rollRepeatedly(bed, spec, 2)

    expect(outcomes).toEqual(['SoakFailed', expect.stringMatching(/SoakFailed|GateFailed/)])

    errors = 0

    expect(await rollRepeatedly(bed, spec, 1)).toEqual(['done'])
  })

  it('ends a retry at once if the changed node still fails the gate, so that an undo can begin', async () => {
    await bed.startCluster({ workers: 2 })
    const errors = () => offerings(bed).filter((offering) => offering === 'large').length
    const { calls } = await startWorkerWithEndpoints(bed, () => reading(errors()))
    const spec = { pools, gates: [NO_ERRORS], checkInterval: '1d' }
    const first = await bed.roll(spec)

    const retry = await bed.startType('clusterRollout', bed.spec(spec), 'retry', bed.skipping)
    const hasEnded = async () => (await retry.describe()).status.name !== 'RUNNING'
    await waitUntil(async () => calls.length > 15 || (await hasEnded()), { for: 'the end, or days of readings' })
    const undo = await bed.roll({ ...spec, undo: true })

    expect(sayEnd(undo)).toMatch(/^done/)
    expect([first, await bed.endOf(retry)].map(outcomeOf)).toEqual(['GateFailed', 'GateFailed'])
    expect([stopped(bed), offerings(bed)]).toEqual([
      ['w-1', 'w-1'],
      ['small', 'small'],
    ])
  })
})

import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { beforeNth, serving } from '../../support/rollout/workloads.ts'

const LARGE = { pools: { worker: { offering: 'large' } } }
const HUGE = { pools: { worker: { offering: 'huge' } } }
const CANARY = { stages: [{ nodes: 1, soak: '5s' }], checkInterval: '1s', onSoakFailure: 'undo' as const }
const EARLIER: [string, Partial<RolloutRequest>][] = [
  ['was not approved', { stages: [{ nodes: 1 }, { approval: true, approvalTimeout: '1s' }] }],
  ['was only stored', { rollout: false }],
]

describeRollout('the undo of an unfinished change', { keepsWorker: true }, (bed) => {
  async function startCluster(): Promise<void> {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
  }

  function failInSoak(offering: string): void {
    beforeNth(bed, 'checkSoak', 1, () => {
      makeChangeBad(bed, hasOffering(offering), { neverReady: true })
      return untilReadiness(bed, 'w-1', false)
    })
  }

  it.each(EARLIER)('does not spread an earlier change that %s, after a failed soak', async (_, earlier) => {
    await startCluster()
    await bed.roll({ ...LARGE, ...earlier })
    failInSoak('huge')

    const end = await bed.roll({ ...HUGE, ...CANARY })

    expect([outcomeOf(end), offerings(bed)], sayEnd(end)).toEqual(['SoakFailed', ['small', 'small', 'small']])
    expect(new Set(stopped(bed))).toEqual(new Set(['w-1']))
  })

  it.each(EARLIER)('does not spread an earlier change that %s, if a person asks for it', async (_, earlier) => {
    await startCluster()
    await bed.roll({ ...LARGE, ...earlier })
    await bed.roll({ ...HUGE, limit: 1 })

    const end = await bed.roll({ ...HUGE, undo: true })

    expect([outcomeOf(end), offerings(bed)], sayEnd(end)).toEqual(['done', ['small', 'small', 'small']])
    expect(new Set(stopped(bed))).toEqual(new Set(['w-1']))
  })

  it('follows a failed soak also after a trial with the same settings', async () => {
    await startCluster()
    await bed.roll({ ...LARGE, limit: 1 })
    failInSoak('large')

    const end = await bed.roll({ ...LARGE, ...CANARY })

    expect([outcomeOf(end), offerings(bed)], sayEnd(end)).toEqual(['SoakFailed', ['small', 'small', 'small']])
  })

  it('is not blocked by the workload that the change has broken, and closes the change', async () => {
    await startCluster()
    await runWorkload(bed.kube.api, 'DaemonSet', 'ingress', { on: {}, replicas: 3 })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['ingress'] })
    await bed.roll({ ...LARGE, verify: { timeout: '2s', settle: 0 } })

    const end = await bed.roll({ ...LARGE, undo: true })

    expect(end).toMatchObject({ result: { outcome: 'done', state: 'Running', lastError: null } })
    expect([stopped(bed), leftOpenBy(end)]).toEqual([['w-1', 'w-1'], []])
    expect(await serving(bed.kube.api, 'ingress')).toHaveLength(3)
  })

  it('repairs the selected one of two broken nodes, and is not done until it has had both', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    makeChangeBad(bed, hasOffering('large'), { neverReady: true })
    const spec = { pools: { worker: { offering: 'large', maxUnavailable: 2 } } }
    await bed.roll({ ...spec, verify: { timeout: '2s', settle: 0 } })

    const first = await bed.roll({ ...spec, undo: true, limit: 1 })

    expect([sayEnd(first), offerings(bed)]).toEqual([
      expect.stringContaining('leaves out w-2'),
      ['small', 'large', 'small'],
    ])
    expect(sayEnd(await bed.roll({ ...spec, undo: true, limit: 1 }))).toMatch(/^done/)
  })
})

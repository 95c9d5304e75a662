import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { NO_ERRORS, reading, startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { follow, remedyOf } from '../../support/open-change/remedies.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import type { RolloutEnd } from '../../support/rollout/rollout-bed.ts'
import { serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const pools = { worker: { offering: 'large' } }

describeRollout('a failure that stays', { keepsWorker: true }, (bed) => {
  async function accept(end: RolloutEnd, more: object = {}): Promise<RolloutEnd> {
    const request = { spec: bed.target(), id: leftOpenBy(end)[0]?.failure?.id, by: 'ops', reason: 'known', ...more }
    return bed.endOf(await bed.startType('acceptFailure', request))
  }

  it('CKS-31 is not cleared by skipping its node, but by a person, whose decision the result records', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    bed.breaksOnPurpose('w-1', 'a person accepts that it is not Ready')
    makeChangeBad(bed, ({ name, offering }) => name === 'w-1' && offering === 'large', { neverReady: true })
    await bed.roll({ pools, verify: { timeout: '2s', settle: 0 } })
    const skipping = await bed.roll({ pools, skipNodes: ['w-1'], workloads: { timeout: '1s' } })
    expect([outcomeOf(skipping), stopped(bed)]).toEqual(['VerifyFailed', ['w-1']])

    expect(await accept(skipping, { reason: ' ' })).toMatchObject({ type: 'InvalidSpec' })
    expect(await accept(skipping)).toMatchObject({ result: { nodes: ['w-1'] } })
    const end = await bed.roll({ pools })

    expect(end, sayEnd(end)).toMatchObject({
      result: { outcome: 'done', skipped: [{ name: 'w-1' }], accepted: [{ by: 'ops', reason: 'known' }] },
    })
    expect([outcomeOf(await bed.roll({ pools })), stopped(bed)]).toEqual(['done', ['w-1', 'w-2', 'w-3']])
    expect((await planOf(bed, bed.spec({ pools, undo: true }))).nodeCount).toBe(3)
  })

  it('is not cleared by removing its gate, and its acceptance approves no stage', async () => {
    await bed.startCluster({ workers: 2 })
    await startWorkerWithEndpoints(bed, () => reading(stopped(bed).length))
    const stages = [
      { nodes: 1, soak: '1s' },
      { approval: true, approvalTimeout: '1s' },
    ]
    const spec = { pools, stages, gates: [NO_ERRORS], checkInterval: '1s' }
    await bed.roll(spec)
    const without = await bed.roll({ pools, stages })
    expect(outcomeOf(without)).toBe('SoakFailed')

    await accept(without)

    expect([outcomeOf(await bed.roll(spec)), stopped(bed)]).toEqual(['ApprovalTimedOut', ['w-1']])
  })

  it('is not cleared by turning the check off, nor by an outage on unchanged nodes, but by skipping the workload', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    bed.breaksOnPurpose('ingress', 'it fails on every node')
    await runWorkload(api, 'DaemonSet', 'ingress', { on: {}, replicas: 3 })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['ingress'] })
    bed.expiresAt = /^verifyHealth.*ingress/
    await bed.roll({ pools })
    const ignoring = { pools, workloads: { recovery: 'ignore' as const, timeout: '8s' } }
    expect([outcomeOf(await bed.roll(ignoring)), stopped(bed)]).toEqual(['VerifyFailed', ['w-1']])

    await setReady(api, 'ingress', false, 'w-3')
    await waitUntil(async () => (await serving(api, 'ingress')).length === 1, { for: 'the second crash' })

    const outage = await bed.roll(ignoring)

    expect([outcomeOf(outage), stopped(bed)]).toEqual(['WorkloadsUnhealthy', ['w-1']])
    bed.expiresAt = null
    expect(sayEnd(await bed.roll(await follow(bed, remedyOf(outage, 'relax'), ignoring)))).toMatch(/^done/)
    expect(offerings(bed)).toEqual(['large', 'large', 'large'])
  })
})

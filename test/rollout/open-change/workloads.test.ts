import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy, openChangesOf, sayEnd } from '../../support/open-change/ends.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { serving } from '../../support/rollout/workloads.ts'

const pools = { worker: { offering: 'large' } }

describeRollout('a change that breaks a workload', { keepsWorker: true }, (bed) => {
  /** Starts a cluster whose DaemonSet fails on large machines. */
  async function startWithBadChange(workers: number): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
    await runWorkload(bed.kube.api, 'DaemonSet', 'ingress', { on: {}, replicas: workers })
    bed.expiresAt = /^verifyHealth.*ingress/
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['ingress'] })
  }

  it('takes corrected settings to the broken node first', async () => {
    await startWithBadChange(3)
    await bed.roll({ pools, nodes: ['w-2'] })
    bed.expiresAt = null

    const end = await bed.roll({ pools: { worker: { offering: 'huge' } } })

    expect(sayEnd(end)).toMatch(/^done/)
    expect(stopped(bed)).toEqual(['w-2', 'w-2', 'w-1', 'w-3'])
    expect(await serving(bed.kube.api, 'ingress')).toHaveLength(3)
  })

  it('appears in the result, the status and the plan, also after a release', async () => {
    await startWithBadChange(2)

    const end = await bed.roll({ pools })
    await (await bed.startType('releaseCluster', bed.target())).result()
    const status = await (await bed.startType('clusterStatus', bed.target())).result()
    const plan = await planOf(bed, bed.spec({ pools }))

    const id = leftOpenBy(end)[0]?.failure?.id
    const failure = { id, type: 'VerifyFailed', message: expect.stringContaining('ingress') }
    expect(id).toEqual(expect.any(String))
    for (const open of [leftOpenBy(end), openChangesOf(status), openChangesOf(plan)])
      expect(open).toMatchObject([{ pool: 'worker', failure }])
  })

  it('continues after a person has accepted the failure, and takes no other id', async () => {
    await startWithBadChange(3)
    const idOf = async () => leftOpenBy(await bed.roll({ pools }))[0]?.failure?.id
    const accept = async (id: string | undefined) =>
      bed.endOf(await bed.startType('acceptFailure', { spec: bed.target(), id, by: 'ops', reason: 'not in use' }))
    const first = await idOf()

    const [unknown, accepted] = [await accept('no-such-id'), await accept(first)]
    bed.breaksOnPurpose('ingress', 'its failure is accepted')
    const retry = await bed.roll({ pools, workloads: { timeout: 4 } })
    const outdated = await accept(first)

    expect([unknown.kind, accepted.kind, outdated.kind]).toEqual(['failed', 'completed', 'failed'])
    expect(sayEnd(retry)).toMatch(/^done/)
    expect(offerings(bed)).toEqual(['large', 'large', 'large'])
  })
})

import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { crashingAfter, hasCrashedAgain } from '../../support/rollout/pod-faults.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'
import { BED, Living } from '../living/living.ts'

const REBOOT = { pools: { control: {} }, reboot: true }
const LOOP = /static pod kube-system\/kube-scheduler has crashed/

describeRollout('a static pod that is Ready between its crashes', BED, (bed) => {
  const ops = new Living(bed)
  const path = (): string => `/api/v1/namespaces/kube-system/pods/kube-scheduler-${ops.stops()[0]}`
  const crashAfter = (ms: number): Promise<unknown> =>
    ops.api.ok('PATCH', path(), { metadata: { annotations: crashingAfter(ms) } })

  async function loopBefore(step: string, nth: number, lasts: boolean): Promise<void> {
    await bed.startCluster({ control: 3, workers: 0 })
    await bed.startWorker()
    beforeNth(bed, step, nth, async () => {
      await crashAfter(500)
      await waitUntil(async () => hasCrashedAgain(await ops.api.ok('GET', path())), { for: 'a crash' })
      if (!lasts) await crashAfter(Infinity)
    })
  }

  it('CKS-18 keeps the next node from starting', async () => {
    await loopBefore('preflightBatch', 2, true)
    bed.expiresAt = /has crashed/

    expect([await ops.run(REBOOT), ops.stops().length, ops.said]).toEqual([
      'PreflightFailed',
      1,
      expect.stringMatching(LOOP),
    ])
  })

  it('CKS-18 fails the last check, until a person accepts it', async () => {
    await loopBefore('readChanges', 1, true)
    bed.expiresAt = /has crashed/

    expect([await ops.run(REBOOT), ops.said]).toEqual(['VerifyFailed', expect.stringMatching(LOOP)])
    expect(await ops.acceptUntilDone(REBOOT)).toEqual(['done'])
  })

  it('stops nothing if its crashes end, as when its API server is back', async () => {
    await loopBefore('preflightBatch', 2, false)

    expect(await ops.run(REBOOT), ops.said).toBe('done')
  })
})

import { expect, it } from 'vitest'
import { createDnsPods, createDnsService } from '../../../simulation/cluster-dns.ts'
import { Living } from '../../rollout/living/living.ts'
import { offerings } from '../../support/open-change/bad-change.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { untilHold } from '../../support/steering/holds.ts'
import { cordonedOf, testPodsOf } from '../../support/strategies/cut-off-nodes.ts'
import { PATIENT } from '../upgrade-bed.ts'
import { Recorder } from './recorder.ts'

const listed = (machine: string, more: object = {}) => ({
  type: 'worker' as const,
  select: { machines: [machine] },
  ...more,
})
const LARGE = { offering: 'large' }

describeRollout('the scenes of pools and of the test pod', {}, (bed) => {
  const [ops, record] = [new Living(bed), new Recorder(bed)]

  it('a reboot that only sees a size, and a resize that keeps the earlier ones', async () => {
    await bed.startCluster({ workers: 2 })
    await record.startWorker()

    await record.rollout('reboot-of-a-pool', bed.spec({ ...PATIENT, pools: { a: listed('w-1') }, reboot: true }))
    await record.objects('unasked', /unasked.*seen/)
    await record.rollout('resize-after-reboot', bed.spec({ ...PATIENT, pools: { worker: LARGE } }))
    await record.objects('earlier', /lastChange.*earlier/)

    expect(offerings(bed)).toEqual(['large', 'large'])
  })

  it('a pool that ends before its approval, and a next pool that waits for its pods', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-2', 'w-2'], startMs: 0 })
    await record.startWorker()
    const stages = [{ nodes: 1 }, { approval: true }]
    const pools = { a: listed('w-1', { ...LARGE, stages }), b: listed('w-2', LARGE) }

    const handle = await bed.start(bed.spec({ ...PATIENT, pools }))
    const { stage } = await untilHold(handle, 'approval')
    await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
    await record.end('small-pools', handle)
    expect(offerings(bed)).toEqual(['large', 'large'])
  })

  it('a test pod that passes', async () => {
    await bed.startCluster({ workers: 2 })
    await allowTestPod(bed)
    await record.startWorker()
    let saved: Promise<void> | undefined
    ops.atStopOf('w-1', () => {
      saved = record.objects('tested-offer', /test.{3}\{[^}]*passed/)
      return saved
    })

    const verify = { ...PATIENT.verify, testPod: {} }
    await record.rollout('test-pod', bed.spec({ ...PATIENT, pools: { worker: LARGE }, verify }))

    await expect(saved).resolves.toBeUndefined()
    expect([await cordonedOf(bed), await testPodsOf(bed)]).toEqual([[], []])
  })

  it('a node that is cut off, with a test of large packets and an outage', async () => {
    await bed.startCluster({ workers: 3 })
    await Promise.all([allowTestPod(bed), createDnsService(bed.kube.api), createDnsPods(bed.kube.api)])
    await ops.workload('StatefulSet', 'db', 1, { on: 'w-1' })
    await ops.workload('DaemonSet', 'ingress', 3)
    await record.startWorker()
    ops.atStopOf('w-1', async () => bed.cluster.kubelets.script('w-1', { brokenPaths: ['api'] }))

    const verify = { ...PATIENT.verify, timeout: '15s', testPod: {} }
    await record.rollout('cut-off', bed.spec({ ...PATIENT, pools: { worker: LARGE }, verify }), 'VerifyFailed')

    await record.objects('cut-off', /^(?=.*mtu)(?=.*checks)(?=.*outages.{6}StatefulSet)(?=.*aim).*doubtedNodes/)
    expect(await cordonedOf(bed)).toEqual(['w-1'])
  })
})

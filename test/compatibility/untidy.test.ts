import { expect, it } from 'vitest'
import { CRASHES, Living } from '../rollout/living/living.ts'
import { hasOffering, makeChangeBad } from '../support/open-change/bad-change.ts'
import { addBalancedService, isExcluded } from '../support/rollout/balanced-service.ts'
import { LAST_RELEASE } from './releases.ts'
import {
  beginAndKill,
  describeUpgrade,
  endAfterHandOver,
  expectReleased,
  handedOver,
  PATIENT,
  startWorkerOf,
} from './upgrade-bed.ts'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, workloads: { timeout: '20s' } }

describeUpgrade('an untidy cluster, and a change of', LAST_RELEASE, (bed) => {
  const ops = new Living(bed)

  async function start(): Promise<void> {
    await bed.startCluster({ workers: 3 })
    await ops.workload('DaemonSet', 'logs', 3)
    await ops.workload('Deployment', 'broken', 2, { annotations: CRASHES, untilReady: false })
    await ops.workload('Deployment', 'pending', 1, { on: { no: 'node' }, untilReady: false })
  }

  it('finishes the machine that is off, behind a load balancer', async () => {
    await start()
    await ops.workload('Deployment', 'web', 3)
    await addBalancedService(ops.api, 'web', 'Local')
    const spec = bed.spec({ ...RESIZE, drain: { timeout: '4m', loadBalancerSettle: '2s' } })
    const handle = await beginAndKill(bed, LAST_RELEASE, spec, (kill) =>
      bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-2' }, kill),
    )

    await bed.startWorker()

    expect(await endAfterHandOver(bed, handle)).toMatchObject(handedOver('w-2'))
    expect([ops.large(), await isExcluded(ops.api, 'w-2')]).toEqual([2, false])
    await expectReleased(bed)
  })

  it('is done only after the repair of its failure', async () => {
    await start()
    await ops.workload('StatefulSet', 'db', 1, { on: 'w-1' })
    const repair = makeChangeBad(bed, hasOffering('large'), { unreadyApps: ['db'] })
    const old = await startWorkerOf(bed, LAST_RELEASE)
    expect(await ops.run(RESIZE), ops.said).toBe('WorkloadsUnhealthy')
    await old.end('SIGTERM')
    await bed.startWorker()

    expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['WorkloadsUnhealthy', 1])
    repair()
    expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['done', 3])
  })
})

import { expect, it } from 'vitest'
import { CRASHES, Living } from '../rollout/living/living.js'
import { hasOffering, makeChangeBad } from '../support/open-change/bad-change.js'
import { addBalancedService, isExcluded } from '../support/rollout/balanced-service.js'
import { untilEstablished } from '../support/rollout/workloads.js'
import { testedReleases } from './releases.js'
import { beginAndKill, describeUpgrade, expectReleased, PATIENT, startWorkerOf } from './upgrade-bed.js'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, workloads: { timeout: '20s' } }

for (const release of testedReleases('e556e665'))
  describeUpgrade('an untidy cluster, and a change of', release, (bed) => {
    const ops = new Living(bed)

    async function start(): Promise<void> {
      await bed.startCluster({ workers: 3 })
      await ops.workload('DaemonSet', 'logs', 3)
      await ops.workload('Deployment', 'broken', 2, { annotations: CRASHES, untilReady: false })
      await ops.workload('Deployment', 'pending', 1, { on: { no: 'node' }, untilReady: false })
    }

    it('continues with a machine off, behind a load balancer', async () => {
      await start()
      await ops.workload('Deployment', 'web', 3)
      await addBalancedService(ops.api, 'web', 'Local')
      const spec = bed.spec({ ...RESIZE, drain: { timeout: '4m', loadBalancerSettle: '2s' } })
      const handle = await beginAndKill(bed, release, spec, (kill) =>
        bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-2' }, kill),
      )

      await bed.startWorker()

      expect([await ops.end(handle), ops.large(), await isExcluded(ops.api, 'w-2')], ops.said).toEqual([
        'done',
        3,
        false,
      ])
      await expectReleased(bed)
    })

    it('is done only after the repair of its failure', async () => {
      await start()
      await ops.workload('StatefulSet', 'db', 1, { on: 'w-1' })
      const repair = makeChangeBad(bed, hasOffering('large'), { unreadyApps: ['db'] })
      const old = await startWorkerOf(bed, release)
      expect(await ops.run(RESIZE), ops.said).toBe('WorkloadsUnhealthy')
      await old.end('SIGTERM')
      await bed.startWorker()

      expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['WorkloadsUnhealthy', 1])
      repair()
      expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['done', 3])
    })
  })

describeUpgrade('a stored excuse of', 'f05d9523', (bed) => {
  const ops = new Living(bed)

  it('still holds after the change of its node', async () => {
    await bed.startCluster({ workers: 3 })
    await ops.workload('DaemonSet', 'logs', 3)
    await untilEstablished(ops.api, 'logs')
    bed.breaksOnPurpose('logs', 'its pod on w-2 fails before that node changes')
    ops.atStopOf('w-1', () => ops.crash('logs', 'w-2'))
    const old = await startWorkerOf(bed, 'f05d9523')
    expect(await ops.run({ ...RESIZE, limit: 2 }), ops.said).toBe('done')
    await old.end('SIGTERM')

    await bed.startWorker()

    expect([await ops.run(RESIZE), ops.large(), await ops.ready('logs')], ops.said).toEqual(['done', 3, 2])
  })
})

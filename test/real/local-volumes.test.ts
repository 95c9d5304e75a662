import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../support/open-change/ends.ts'
import { patchNode } from '../support/rollout/batch-nodes.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../support/rollout/jobs.ts'
import { onlyWhere } from '../support/rollout/local-volumes.ts'
import { fewestAvailable, place } from '../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../support/rollout/start-first-role.ts'
import { placeApplication, placeDatabase, REBOOT, withVolume } from '../support/rollout/tied-pods.ts'

describeRollout('a database on a local PersistentVolume', {}, (bed) => {
  let volumes = 0

  async function start(node: string, workers = 2): Promise<void> {
    await bed.startCluster({ workers })
    const local = { local: { path: '/var/lib/db' }, ...onlyWhere('kubernetes.io/hostname', node) }
    await placeDatabase(bed, node, await withVolume(bed.kube.api, `data-${volumes++}`, local))
    await bed.startWorker()
  }

  it.each([
    ['moves first', 1, { startFirst: 'auto' }],
    ['has two replicas', 2, {}],
  ] as const)('runs while noderoll waits for an application that needs it, and %s', async (_, replicas, drain) => {
    await start('w-1')
    await placeApplication(bed, Array(replicas).fill('w-1'))
    await allowStartFirst(bed)
    const fewest = await fewestAvailable(bed, 'web')

    const { impact } = await planOf(bed, bed.spec({ ...REBOOT, drain }))
    const end = await bed.roll({ ...REBOOT, drain: { timeout: '60s', ...drain } })

    expect(impact).toContainEqual(expect.stringContaining('StatefulSet default/db will be down until w-1 is back'))
    expect([outcomeOf(end), stopped(bed), fewest()], sayEnd(end)).toEqual(['done', ['w-1', 'w-2'], 1])
  })

  it('keeps running if a broken pod stops the rollout', async () => {
    await start('w-2')
    await place(bed, 'web', { on: ['w-2'] })
    const fewest = await fewestAvailable(bed, 'db')
    bed.expiresAt = /awaitWorkloads: .*web.* on w-1/

    const end = await bed.roll(REBOOT)

    expect([outcomeOf(end), stopped(bed), fewest()]).toEqual(['WorkloadsUnhealthy', ['w-1'], 1])
  })

  it('keeps running on a node that another client has cordoned', async () => {
    await start('w-1', 3)
    await patchNode(bed, 'w-1', { spec: { unschedulable: true } })
    const fewest = await fewestAvailable(bed, 'db')

    const end = await bed.roll(REBOOT)

    expect([end.kind, stopped(bed), fewest()]).toEqual(['failed', ['w-2', 'w-3'], 1])
    expect(end).toMatchObject({
      type: 'Incomplete',
      message: expect.stringContaining('another client has cordoned it'),
    })
  })
})

import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { addStuckBudget, PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, place } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { REBOOT } from '../../support/rollout/tied-pods.ts'
import { waitUntil } from '../../support/wait.ts'

const SPEC = { ...REBOOT, nodes: ['w-1'] }

describeRollout('the single replicas of a drain', {}, (bed) => {
  async function start(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    await allowStartFirst(bed)
    await bed.startWorker()
  }

  async function findingsWith(drain: object) {
    const plan: PlanReport = await (await bed.startType('planRollout', bed.spec({ ...SPEC, drain }))).result()
    return plan.findings?.filter(({ reason }) => reason.includes('default/db'))
  }

  it('get no second writer on a shared volume, unless a selector asks for it', async () => {
    await start()
    const volumes = await networkVolume(bed.kube.api, 'files', 'ReadWriteMany')
    await place(bed, 'db', { on: ['w-1'], startMs: 500, spec: { volumes } })
    const fewest = await fewestAvailable(bed, 'db')
    const reason = expect.stringContaining('claim files')

    expect(await findingsWith({})).toMatchObject([{ code: 'workloadDown', remedy: null }])
    expect(await findingsWith({ startFirst: 'auto' })).toMatchObject([{ code: 'workloadDown', reason }])
    expect(await findingsWith({ startFirst: [{ namespace: 'default' }] })).toMatchObject([
      { code: 'runsTwice' },
      { code: 'sharedVolume', reason },
    ])
    expect([outcomeOf(await bed.roll({ ...SPEC, drain: { startFirst: 'auto' } })), fewest()]).toEqual(['done', 0])
  })

  it('are named if a failed drain leaves them down', async () => {
    await start()
    for (const app of ['guarded', 'mail', 'moving']) await place(bed, app, { on: ['w-1'] })
    await addStuckBudget(bed.kube.api, 'guarded', 1)

    const end = await bed.roll({ ...SPEC, drain: { timeout: '8s', startFirst: [{ matchLabels: { app: 'moving' } }] } })

    expect(outcomeOf(end)).toBe('DrainBlocked')
    expect(/has left no pod Ready of (.*?)\.?$/m.exec(sayEnd(end))?.[1]).toBe('Deployment default/mail')
  })

  it('stop nothing if they have finished, and only a finalizer keeps them', async () => {
    await start()
    const { api } = bed.kube
    await place(bed, 'backup', { on: ['w-1'] })
    const path = `${PODS}/${(await podsOf(api, 'backup'))[0]?.metadata.name}`
    await api.ok('PATCH', path, { metadata: { finalizers: ['example.com/cleanup'] } })
    await api.ok('PATCH', '/apis/apps/v1/namespaces/default/deployments/backup', { spec: { replicas: 0 } })
    await waitUntil(async () => (await api.ok('GET', path)).metadata.deletionGracePeriodSeconds === 0, {
      for: 'its end',
    })
    await api.ok('PATCH', `${path}/status`, { status: { phase: 'Succeeded' } })

    const end = await bed.roll({ ...SPEC, drain: { timeout: '18s' } })

    expect(outcomeOf(end), sayEnd(end)).toBe('done')
    expect((await api.ok('GET', path)).metadata.finalizers).toEqual(['example.com/cleanup'])
  })
})

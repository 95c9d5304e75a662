import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { addBudget, PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { hardSpread, Incidents, RESIZE } from '../../support/rollout/incidents.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'

const ZONE = 'topology.kubernetes.io/zone'

describeRollout('an incident on the real control plane', { judgesItself: true }, (bed) => {
  const scene = new Incidents(bed)

  it('moves only one member of a store that fails for an outside reason', async () => {
    const { kubelets } = await bed.startCluster({ workers: 2 })
    await scene.run('StatefulSet', 'store', ['w-2', 'w-2', 'w-2'])
    await bed.startWorker()
    await bed.roll({ ...RESIZE, limit: 1 })
    await scene.onlyOn(['w-1'], async () => {
      await bed.kube.api.ok('DELETE', PODS)
      await scene.untilServing('store', 3)
    })
    const before = await scene.uidsOf('store')
    beforeNth(bed, 'chooseNodes', 1, async () => {
      for (const node of ['w-1', 'w-2']) kubelets.script(node, { failingApps: ['store'] })
      await scene.untilServing('store', 0)
    })

    const end = await bed.roll(RESIZE)

    expect(
      (await scene.uidsOf('store')).map((uid) => before.includes(uid)),
      sayEnd(end),
    ).toEqual([false, true, true])
    expect(sayEnd(end)).not.toMatch(/kubectl (delete|drain)|New pods avoid/)
  })

  it('finishes the first retry after a repair, with one replica in each zone', async () => {
    await bed.startCluster({ workers: 4 })
    for (const [at, zone] of [...'aabb'].entries())
      await bed.kube.api.ok('PATCH', `/api/v1/nodes/w-${at + 1}`, { metadata: { labels: { [ZONE]: zone } } })
    await scene.run('Deployment', 'web', ['w-2', 'w-4'], hardSpread('web', ZONE))
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: ['web'] })
    await bed.startWorker()
    expect(outcomeOf(await bed.roll(RESIZE))).toBe('WorkloadsUnhealthy')
    repair()
    const inOtherZone = (await podsOf(bed.kube.api, 'web')).find(({ spec }) => spec.nodeName === 'w-4')
    await bed.kube.api.ok('DELETE', `${PODS}/${inOtherZone?.metadata.name}`)
    await scene.untilServing('web', 2)

    expect(sayEnd(await bed.roll(RESIZE))).toMatch(/^done/)
  })

  it('moves a pod whose mount fails, and leaves those whose mounts are slow or have failed long ago', async () => {
    const { kubelets } = await bed.startCluster({ workers: 2 })
    const { api } = bed.kube
    const failed = 'MountVolume.MountDevice failed for volume "data" : mount failed: exit status 32'
    const slow = 'MountVolume.SetUp failed for volume "data" : rpc error: code = DeadlineExceeded'
    const messages = {
      broken: failed,
      slow,
      healed: failed,
      unattached: 'AttachVolume.Attach failed : code = DeadlineExceeded',
      undetached: 'Waiting for detach for volume "data" Volume is already exclusively attached to one node',
    }
    for (const app of Object.keys(messages))
      await scene.run('StatefulSet', app, ['w-2'], { volumes: await networkVolume(api, app, 'ReadWriteMany') })
    kubelets.script('w-1', { cannotStartPods: true })
    await bed.startWorker()
    const beganMs = Date.now()
    beforeNth(bed, 'moveBack', 1, async () => {
      for (const [app, message] of Object.entries(messages)) {
        const { name, uid } = (await api.ok('GET', `${PODS}/${app}-0`)).metadata
        await api.ok('POST', '/api/v1/namespaces/default/events', {
          ...{ metadata: { name: uid }, involvedObject: { kind: 'Pod', namespace: 'default', name, uid } },
          ...{ type: 'Warning', reason: app.endsWith('tached') ? 'FailedAttachVolume' : 'FailedMount', message },
          lastTimestamp: new Date(app === 'healed' ? beganMs : Date.now()).toISOString(),
        })
      }
    })

    const said = sayEnd(await bed.roll(RESIZE))

    expect(await Promise.all(Object.keys(messages).map((app) => scene.servesOn(app))), said).toEqual([
      ['w-2'],
      [],
      [],
      ['w-2'],
      [],
    ])
    expect(said).toContain('default/broken failed on w-1 (FailedMount)')
  })

  it('undoes a change beside a budget whose pods are all broken', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await bed.roll({ ...RESIZE, limit: 1 })
    await scene.run('Deployment', 'web', ['w-1', 'w-1'])
    await addBudget(bed.kube.api, 'web', 1, 2)
    const before = await scene.uidsOf('web')
    makeChangeBad(bed, hasOffering('large'), { unreadyApps: ['web'] })
    await scene.untilServing('web', 0)

    expect(sayEnd(await bed.roll({ ...RESIZE, undo: true }))).toMatch(/^done.*the undo left pod default\/web/)

    await scene.untilServing('web', 2)
    expect(await scene.uidsOf('web')).toEqual(before)
  })
})

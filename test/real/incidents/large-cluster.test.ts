import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { Incidents, RESIZE } from '../../support/rollout/incidents.ts'
import { waitUntil } from '../../support/wait.ts'

const NODES = 250
const APPS = ['a', 'b', 'c']

describeRollout('a cluster of which the scheduler scores only a part', { judgesItself: true }, (bed) => {
  const scene = new Incidents(bed)

  it('finishes after a repair, once the failed workloads have moved to a changed node', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 2, kubelets: { leaseRenewMs: 15_000 } })
    for (const app of APPS) await scene.run('StatefulSet', app, ['w-2'])
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: APPS })
    await bed.startWorker()
    expect(outcomeOf(await bed.roll(RESIZE))).toBe('WorkloadsUnhealthy')
    repair()
    for (let at = 3; at <= NODES; at++)
      cloud.addMachine({ cluster: 'prod', name: `w-${at}`, type: 'worker', offering: 'large', rootDiskGiB: 50 })
    await waitUntil(async () => (await bed.nodes()).length === NODES, {
      for: 'all nodes',
      timeoutMs: 120_000,
      everyMs: 1_000,
    })
    await kubelets.untilReady(undefined, 120_000)
    await bed.untilNodesTakePods()

    expect(sayEnd(await bed.roll(RESIZE))).toMatch(/Nothing is down now.*nothing shows a repair.*move-a-pod-by-hand/s)
    await scene.onlyOn(['w-1', 'w-2'], async () => {
      for (const app of APPS) {
        await bed.kube.api.ok('DELETE', `/api/v1/namespaces/default/pods/${app}-0`)
        await waitUntil(async () => ['w-1', 'w-2'].includes((await scene.servesOn(app)).join()), { for: app })
      }
    })

    expect(sayEnd(await bed.roll(RESIZE))).toMatch(/^done/)

    for (const app of APPS) expect(await scene.servesOn(app)).toHaveLength(1)
  })
})

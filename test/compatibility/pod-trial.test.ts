import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../support/open-change/bad-change.js'
import { outcomeOf } from '../support/open-change/ends.js'
import { podsOf } from '../support/rollout/batch-pods.js'
import { Incidents } from '../support/rollout/incidents.js'
import { waitUntil } from '../support/wait.js'
import { describeUpgrade, killWorker, PATIENT, startWorkerOf } from './upgrade-bed.js'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, workloads: { timeout: '30s' } }

describeUpgrade('a retry that is trying a pod with the release', '581fa097', (bed) => {
  const scene = new Incidents(bed)
  const tainted = async () =>
    (await bed.nodes()).flatMap(({ metadata, spec }) => (JSON.stringify(spec).includes('/avoid') ? metadata.name : []))

  it('brings that pod back on a new worker, and finishes after the repair', async () => {
    await bed.startCluster({ workers: 2 })
    await scene.run('StatefulSet', 'db', ['w-2'])
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })
    const old = await startWorkerOf(bed, '581fa097')
    await bed.roll(RESIZE)
    const retry = await bed.start(bed.spec(RESIZE))
    await waitUntil(async () => (await podsOf(bed.kube.api, 'db'))[0]?.spec.nodeName === 'w-1', { for: 'the trial' })
    await killWorker(bed, old)
    await startWorkerOf(bed, 'current')

    const end = outcomeOf(await bed.endOf(retry))

    expect([end, await scene.servesOn('db'), await tainted()]).toEqual(['WorkloadsUnhealthy', ['w-2'], ['w-1']])
    repair()
    expect([outcomeOf(await bed.roll(RESIZE)), await tainted()]).toEqual(['done', []])
  })
})

import { expect, it } from 'vitest'
import { POD_NEEDS } from '../../../simulation/kubelets/pod-object.ts'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { hardSpread, Incidents, RESIZE } from '../../support/rollout/incidents.ts'

const SCRATCH = { name: 'tmp', emptyDir: {} }

describeRollout('the first advice, with the real kubectl and scheduler', { judgesItself: true }, (bed) => {
  const scene = new Incidents(bed)

  it('brings back a pod with an emptyDir, and a writer', async () => {
    await bed.startCluster({ workers: 2 })
    await scene.run('Deployment', 'web', ['w-2'], { volumes: [SCRATCH] })
    const volumes = [SCRATCH, ...(await networkVolume(bed.kube.api, 'wiki', 'ReadWriteMany'))]
    await scene.run('Deployment', 'wiki', ['w-2'], { volumes })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['web', 'wiki'] })
    await bed.startWorker()

    const end = await bed.roll({
      ...RESIZE,
      workloads: { timeout: '15s', moveBack: false },
      acceptDataLoss: { workloads: ['default/wiki'] },
    })

    expect((await scene.followRescue(end)).sort()).toEqual(['cordon', 'delete', 'patch', 'uncordon'])
    for (const app of ['web', 'wiki']) await scene.untilServing(app, 1)
  })

  it('drains a server with an emptyDir from a node that is cut off', async () => {
    const { kubelets } = await bed.startCluster({ workers: 3 })
    await scene.run('Deployment', 'dns', ['w-2'], { volumes: [SCRATCH] })
    await runWorkload(bed.kube.api, 'Deployment', 'app', { on: 'w-3', annotations: { [POD_NEEDS]: 'dns' } })
    kubelets.script('w-1', { isCutOff: true })
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: {} }, reboot: true, limit: 2 })

    expect(await scene.followRescue(end)).toEqual(['drain'])
    await scene.untilServing('app', 1)
  })

  it('is the undo for a pod that a spread over hosts returns to its node', async () => {
    await bed.startCluster({ workers: 2 })
    await scene.run('Deployment', 'web', ['w-1', 'w-2'], hardSpread('web', 'kubernetes.io/hostname'))
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['web'] })
    await bed.startWorker()

    expect(sayEnd(await bed.roll(RESIZE))).toContain('Next: go back to the last good settings')

    expect(outcomeOf(await bed.roll({ ...RESIZE, undo: true }))).toBe('done')
    await scene.untilServing('web', 2)
  })
})

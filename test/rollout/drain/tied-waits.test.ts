import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { fewestAvailable, place, readyAfter } from '../../support/rollout/placed-pods.ts'
import { onlyOn, placeApplication, placeDatabase, REBOOT, withVolume } from '../../support/rollout/tied-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the waits of a node with a tied pod', {}, (bed) => {
  it('do not block each other if nodes change in parallel', async () => {
    await bed.startCluster({ workers: 3 })
    await placeDatabase(bed, 'w-1')
    await place(bed, 'cache', { on: ['w-2'], startMs: 0, spec: onlyOn('w-2') })
    await placeApplication(bed, ['w-2', 'w-2'])
    const fewest = await fewestAvailable(bed, 'web')
    await bed.startWorker()

    const end = await bed.roll({ ...REBOOT, pools: { worker: { maxUnavailable: 2 } } })

    expect([outcomeOf(end), stopped(bed).length, fewest()], sayEnd(end)).toEqual(['done', 3, 1])
  })

  it('keep a further node from starting while it has the successor that another drain waits for', async () => {
    await bed.startCluster({ workers: 3 })
    await place(bed, 'web', { on: ['w-1', 'w-1'] })
    const fewest = await fewestAvailable(bed, 'web')
    const hasSuccessor = async () => (await podsOf(bed.kube.api, 'web')).some(({ spec }) => spec.nodeName === 'w-3')
    bed.beforeStep = async (step) => {
      if (step === 'uncordonNode' && stopped(bed).length === 1) await waitUntil(hasSuccessor, { for: 'the successor' })
    }
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ ...REBOOT, pools: { worker: { maxUnavailable: 2 } } }))
    const hasChosen = async () =>
      stopped(bed).includes('w-3') ||
      /the pods of|room for the evicted/.test(JSON.stringify(await handle.query('progress')))
    await waitUntil(hasChosen, { for: 'the second choice' })
    expect(stopped(bed)).toEqual(['w-2'])
    readyAfter(bed, 'web', 0)

    expect([outcomeOf(await bed.endOf(handle)), fewest()]).toEqual(['done', 1])
  })

  it('leave the pod on a node that only gives its other pods to a canary', async () => {
    await bed.startCluster({ workers: 2 })
    await placeDatabase(bed, 'w-2')
    await placeApplication(bed, ['w-2'])
    const fewest = await fewestAvailable(bed, 'db')
    await bed.startWorker()

    await bed.start(bed.spec({ ...REBOOT, stages: [{ nodes: 1, soak: '1h' }] }))

    const hasMoved = async () => (await serving(bed.kube.api, 'web'))[0]?.spec.nodeName === 'w-1'
    await waitUntil(async () => (await hasMoved()) && !(await bed.node('w-2')).spec.unschedulable, { for: 'the donor' })
    expect([stopped(bed), fewest()]).toEqual([['w-1'], 1])
  })

  it('include the disk of an evicted pod, but not the volume of a DaemonSet', async () => {
    await bed.startCluster({ workers: 2 })
    const { api } = bed.kube
    const attachments = '/apis/storage.k8s.io/v1/volumeattachments'
    for (const name of ['data', 'logs']) {
      const spec = { attacher: 'csi.example.com', nodeName: 'w-1', source: { persistentVolumeName: name } }
      await api.ok('POST', attachments, { metadata: { name }, spec })
    }
    const logs = await withVolume(api, 'logs', { nfs: { server: 'files.example', path: '/' } })
    const labels = { app: 'agent' }
    const template = { metadata: { labels }, spec: { ...logs, containers: [{ name: 'main', image: 'app' }] } }
    const agent = { metadata: { name: 'agent' }, spec: { selector: { matchLabels: labels }, template } }
    await api.ok('POST', '/apis/apps/v1/namespaces/default/daemonsets', agent)
    await waitUntil(async () => (await serving(api, 'agent')).length === 2, { for: 'the agents' })
    await place(bed, 'queue', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await placeDatabase(bed, 'w-1')
    const fewest = await fewestAvailable(bed, 'db')
    await bed.startWorker()

    const handle = await bed.start(bed.spec(REBOOT))
    const waitsForDisk = async () =>
      JSON.stringify(await handle.query('progress')).includes('volume data is still attached')
    await waitUntil(waitsForDisk, { for: 'the wait for the disk' })
    expect([stopped(bed), fewest()]).toEqual([[], 1])
    await api.ok('DELETE', `${attachments}/data`)

    expect(outcomeOf(await bed.endOf(handle))).toBe('done')
  })
})

import { expect, it } from 'vitest'
import { addStuckBudget, evictions, PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowDrain, cordonedNodes, drainSpec, startTwoPools, withEmptyDir } from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'
import { Recorder } from './recorder.ts'

const MOVE = { selector: 'pool=old', to: 'pool=new', soak: '2s' }

describeRollout('the scenes of drains and moves', { judgesItself: true }, (bed) => {
  const record = new Recorder(bed)

  it('a drain that loses an emptyDir, and one that is cancelled', async () => {
    await bed.startCluster({ workers: 3 })
    await place(bed, 'web', { on: ['w-1'], startMs: 0, spec: withEmptyDir('/data') })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-2'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'db', 1)
    await allowDrain(bed)
    await record.startWorker()

    await record.rollout('drain', { ...drainSpec(bed, { names: ['w-1'] }), drain: { emptyDir: 'delete' } })
    await record.objects('drained', /lastDrain.*emptied/)

    const start = await bed.kube.audit.mark()
    const blocked = await bed.start({ ...drainSpec(bed, { names: ['w-2'] }), drain: { emptyDir: 'delete' } })
    const isBlocked = async () => (await evictions(bed.kube, start)).some(({ code }) => code === 429)
    await waitUntil(isBlocked, { for: 'a refused eviction', everyMs: 200 })
    await record.objects('draining', /kind.{9}drain.*noderoll.io\/drain/)
    await blocked.signal('cancel', { now: true })
    await record.end('drain-cancelled', blocked, 'cancelled')

    expect(await cordonedNodes(bed)).toEqual(['w-1'])
  })

  it('a move with an all-clear', async () => {
    await startTwoPools(bed)
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    await Promise.all([allowDrain(bed), allowTestPod(bed)])
    await record.startWorker()

    await record.rollout('move', drainSpec(bed, MOVE))
    await record.objects('moved', /lastDrain.*pool=new/)

    expect(await cordonedNodes(bed)).toEqual(['w-1', 'w-2'])
  })

  it('a move with a doubt', async () => {
    await startTwoPools(bed)
    const containers = [
      { name: 'main', image: 'registry.example/app:1', volumeMounts: [{ name: 'db', mountPath: '/db' }] },
    ]
    const volumes = [{ name: 'db', hostPath: { path: '/srv/db' } }]
    const labels = { app: 'db' }
    await bed.kube.api.ok('POST', '/apis/apps/v1/namespaces/default/daemonsets', {
      metadata: { name: 'db' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers, volumes } } },
    })
    await waitUntil(async () => (await serving(bed.kube.api, 'db')).length === 4, { for: 'the pods of db' })
    await Promise.all([allowDrain(bed), allowTestPod(bed)])
    await record.startWorker()

    await record.rollout('move-with-doubt', drainSpec(bed, MOVE), 'Incomplete')
    await record.objects('doubted', /doubts.*noderoll.io\/left-files/)

    expect(await cordonedNodes(bed)).toEqual(['w-1', 'w-2'])
  })

  it('a move whose job has failed on a new node', async () => {
    const { api } = bed.kube
    await startTwoPools(bed)
    await place(bed, 'web', { on: ['w-1'], startMs: 0 })
    const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'registry.example/report:1' }] }
    const { metadata } = await api.ok('POST', '/apis/batch/v1/namespaces/default/jobs', {
      metadata: { name: 'report' },
      spec: { suspend: true, template: { spec } },
    })
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'report', uid: metadata.uid, controller: true }
    await api.ok('POST', PODS, {
      metadata: { name: 'report-1', labels: { app: 'report' }, ownerReferences: [owner] },
      spec: { ...spec, nodeName: 'w-3' },
    })
    await waitUntil(async () => (await serving(api, 'report')).length === 1, { for: 'the job' })
    await api.ok('PATCH', `${PODS}/report-1/status`, { status: { phase: 'Failed' } })
    await Promise.all([allowDrain(bed), allowTestPod(bed)])
    await record.startWorker()

    await record.rollout('move-with-failed-job', drainSpec(bed, MOVE), 'Incomplete')
    await record.objects('failed-job', /failedJobs.*default\/report/)

    expect(await cordonedNodes(bed)).toEqual(['w-1', 'w-2'])
  })

  it('the state folder of a command that is killed in its drain', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'db', 1)
    const kubeconfig = await bed.kube.kubeconfigFile('admin', bed.kube.url, { context: 'prod' })
    const [computer, start] = [await record.computer({}), await bed.kube.audit.mark()]

    const drain = computer.start(['drain', 'w-1', '--yes'], { KUBECONFIG: kubeconfig })
    const isBlocked = async () => (await evictions(bed.kube, start)).some(({ code }) => code === 429)
    await waitUntil(isBlocked, { for: 'a refused eviction', timeoutMs: 180_000, everyMs: 200 })
    await drain.kill()

    await record.stateFolder('state-folder', computer, /drains\/prod.*keys\/secret.*targets\/prod/)
    expect(await cordonedNodes(bed)).toEqual(['w-1'])
  })
})

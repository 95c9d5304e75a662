import { expect, it } from 'vitest'
import { addBudget, evictions } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { allowDrain, cordonedNodes, drainSpec, startTwoPools, withEmptyDir } from '../../support/rollout/drain-shell.js'
import { place } from '../../support/rollout/placed-pods.js'
import { allowTestPod } from '../../support/rollout/test-pod-role.js'
import { waitUntil } from '../../support/wait.js'
import { Recorder } from './recorder.js'

const MOVE = { selector: 'pool=old', to: 'pool=new', soak: '2s' }

describeRollout('the scenes of drains and moves', { judgesItself: true }, (bed) => {
  const record = new Recorder(bed)

  it('a drain that loses an emptyDir, and one that is cancelled', async () => {
    await bed.startCluster({ workers: 3 })
    await place(bed, 'web', { on: ['w-1'], startMs: 0, spec: withEmptyDir('/data') })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-2'], startMs: 0 })
    await addBudget(bed.kube.api, 'db', 1)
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
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0, spec: { containers, volumes } })
    await Promise.all([allowDrain(bed), allowTestPod(bed)])
    await record.startWorker()

    await record.rollout(
      'move-with-doubt',
      { ...drainSpec(bed, MOVE), acceptDataLoss: { workloads: ['default/db'] } },
      'Incomplete',
    )
    await record.objects('doubted', /doubts.*noderoll.io\/left-files/)

    expect(await cordonedNodes(bed)).toEqual(['w-1', 'w-2'])
  })
})

import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { type ProxiedRequest, pass } from '../../support/proxy.ts'
import { addStuckBudget } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf, type RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { worker: { offering: 'large' } }

/**
 * Matches noderoll's last API request before it stops a machine. This request reads the node after noderoll has added
 * the annotation `noderoll.io/acting`.
 */
function isReadBackOf(node: string, patched: () => boolean) {
  return (request: ProxiedRequest) =>
    request.method === 'GET' && request.path.startsWith(`/api/v1/nodes/${node}`) && patched()
}

describeRollout('concurrent workers and rollouts', { proxy: true }, (bed) => {
  it('CKS-24 a worker that was frozen before a stop sends no second stop when it resumes after a takeover', {
    timeout: 180_000,
  }, async () => {
    await bed.startCluster({ workers: 2, delays: { stopMs: 4_000 } })
    const frozen = await bed.startWorkerProcess()
    let acting = false
    bed.proxy.on({ method: 'PATCH', path: /\/nodes\/w-1/ }, (request) => {
      acting ||= request.body.includes(MARK_KEYS.acting)
      return undefined
    })
    const held = bed.proxy.on(
      isReadBackOf('w-1', () => acting),
      () => pass({ onResponse: () => frozen.pause() }),
      { times: 1 },
    )
    const first = await bed.start(bed.spec({ pools: LARGE }))
    await held.hit
    await waitUntil(() => held.hits.length > 0 && acting, { for: 'the worker to be frozen' })
    await first.terminate('terminated by the test')
    await bed.reachThrough(null)
    await bed.startWorker()

    const second = await bed.start(bed.spec({ pools: LARGE }))
    await bed.cluster.cloud.untilMachine('w-1', 'is going down', (machine) => machine.power !== 'running', 150_000)
    frozen.resume()
    const end = await bed.endOf(second)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    expect(bed.acts(false).filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
    expect(bed.acts(false).filter((act) => act.startsWith('start'))).toEqual(['start w-1', 'start w-2'])
    for (const node of await bed.nodes()) expect([marksOf(node), node.spec.unschedulable ?? false]).toEqual([[], false])
  })

  it('CKS-24 a worker that was frozen does not uncordon a node whose machine another worker is stopping', {
    timeout: 180_000,
  }, async () => {
    await bed.startCluster({ workers: 1, delays: { stopMs: 3_000 } })
    const frozen = await bed.startWorkerProcess()
    await blockedPod(bed, 'w-1')
    const first = await bed.start(bed.spec({ pools: LARGE, drain: { timeout: '20s', barePods: 'evict' } }))
    await waitUntil(async () => (await bed.node('w-1')).spec.unschedulable, { for: 'the cordon' })
    let cancelled = false
    // Freeze the first worker after it has read w-1, and before it uncordons w-1.
    const held = bed.proxy.on(
      (request) => cancelled && request.method === 'GET' && request.path.startsWith('/api/v1/nodes/w-1'),
      () => pass({ onResponse: () => frozen.pause() }),
      { times: 1 },
    )
    cancelled = true
    await first.signal('cancel', { now: true })
    await held.hit
    await first.terminate('terminated by the test')
    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/web')
    await bed.reachThrough(null)
    await bed.startWorker()

    const second = await bed.start(bed.spec({ pools: LARGE, drain: { timeout: '20s', barePods: 'evict' } }))
    await bed.cluster.cloud.untilMachine('w-1', 'is stopping', (machine) => machine.power === 'stopping', 150_000)
    const mark = await bed.kube.audit.mark()
    frozen.resume()
    await bed.cluster.cloud.untilMachine('w-1', 'is off', (machine) => machine.power === 'stopped', 20_000)
    const off = Date.now()
    await bed.kube.audit.settled()

    const writes = await bed.kube.audit.writes(mark, 'noderoll')
    // Expect no uncordon before w-1 is off. After the restart, the second rollout correctly uncordons w-1.
    const uncordons = writes.filter(({ requestBody }) => requestBody?.spec?.unschedulable === false)
    expect(uncordons.filter(({ time }) => time <= off)).toEqual([])
    expect(await bed.endOf(second)).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
  })

  it('CKS-23 if two Temporal namespaces start a rollout at once, one runs and the other fails with ClusterBusy', async () => {
    await bed.startCluster({ workers: 2 })
    await Promise.all([bed.startWorker(), bed.startWorkerProcess('default')])

    const [here, there] = await Promise.all([
      bed.startType('clusterRollout', bed.spec({ pools: LARGE }), `cluster-rollout/${CLUSTER}`),
      bed.startType('clusterRollout', bed.spec({ pools: LARGE }), `cluster-rollout/${CLUSTER}`, bed.elsewhere),
    ])
    // Delay all machine stops until one rollout has failed. Until then, the other rollout must hold the Lease.
    const firstEnd = Promise.race([here.result(), there.result()]).then(
      () => undefined,
      () => undefined,
    )
    bed.cluster.cloud.onRequest({ call: 'stop' }, () => firstEnd, 'arrival')
    const ends = await Promise.allSettled([here.result(), there.result()])

    const won = ends.filter((end) => end.status === 'fulfilled')
    const [lost] = ends.filter((end) => end.status === 'rejected')
    expect(won).toHaveLength(1)
    expect(lost?.reason.cause).toMatchObject({ type: 'ClusterBusy' })
    expect(lost?.reason.cause.message).toContain('--take-over')
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
  })

  it('CKS-23 a paused rollout keeps its Lease if another rollout starts in the same or another namespace', async () => {
    await bed.startCluster({ workers: 2 })
    await Promise.all([bed.startWorker(), bed.startWorkerProcess('default')])
    const bootIds = (await bed.nodes()).map((node) => node.status.nodeInfo.bootID)
    const paused = await bed.client.workflow.signalWithStart('clusterRollout', {
      taskQueue: bed.taskQueue,
      workflowId: `cluster-rollout/${CLUSTER}`,
      args: [bed.spec({ pools: LARGE })],
      signal: 'pause',
    })
    await waitUntil(async () => ((await paused.query('progress')) as { phase: string }).phase === 'paused', {
      for: 'the pause',
    })
    const holder = await bed.leaseHolder()

    const here = await bed.endOf(await bed.startType('clusterRollout', bed.spec({ pools: LARGE }), 'another'))
    const there = await bed
      .startType('clusterRollout', bed.spec({ pools: LARGE }), `cluster-rollout/${CLUSTER}`, bed.elsewhere)
      .then((handle) => handle.result())
      .catch((error: { cause: unknown }) => error.cause)

    expect(here).toMatchObject({ kind: 'failed', type: 'ClusterBusy' })
    expect(there).toMatchObject({ type: 'ClusterBusy' })
    expect(await bed.leaseHolder()).toBe(holder)
    expect((await bed.nodes()).map((node) => node.status.nodeInfo.bootID)).toEqual(bootIds)
    await paused.signal('resume')
    await paused.result()
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
  })

  it('B35, CKS-26 a machine that hosts the only API endpoint is stopped and started exactly once', async () => {
    await bed.startCluster({ control: 3, workers: 1, delays: { stopMs: 300, startMs: 300, bootMs: 500 } })
    await bed.startWorker()
    // The proxy simulates the API server on c-1. The proxy is down while the machine is off.
    const off = bed.cluster.cloud.onRequest({ call: 'stop', machine: 'c-1' }, async () => bed.proxy.down(), 'answer')
    const on = bed.cluster.cloud.onRequest(
      { call: 'start', machine: 'c-1' },
      async () => {
        void bed.cluster.cloud
          .untilMachine('c-1', 'runs', (machine) => machine.power === 'running')
          .then(() => bed.proxy.up())
      },
      'answer',
    )

    const end = await bed.roll({ pools: { control: { offering: 'large' } } })
    off()
    on()

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    // noderoll rolls c-1 last, because c-1 is the etcd leader.
    expect(bed.acts(false)).toEqual(
      ['c-2', 'c-3', 'c-1'].flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`]),
    )
  })
})

async function blockedPod(bed: RolloutBed, nodeName: string): Promise<void> {
  await bed.kube.api.ok('POST', '/api/v1/namespaces/default/pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', labels: { app: 'web' } },
    spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [{ name: 'web', image: 'web' }] },
  })
  await addStuckBudget(bed.kube.api, 'web', 1)
}

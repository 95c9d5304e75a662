import { expect, it } from 'vitest'
import { loseAnswer, type ProxiedRequest, pass } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { writesSince } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'

/** True if this request ends a rollout: it replaces the state `Updating` in noderoll's ConfigMap. */
function endsRollout({ method, path, body }: ProxiedRequest): boolean {
  return method === 'PUT' && path.startsWith(CONFIG_MAP) && JSON.parse(body).data.state !== 'Updating'
}

useTimeSkipping()

describeRollout('a release that is delayed or cancelled', { proxy: true }, (bed) => {
  it('CKS-07, CKS-24 does not overwrite the record of the next rollout if it arrives after that rollout has started', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    let forward: () => void = () => undefined
    const held = new Promise<void>((resolve) => {
      forward = resolve
    })
    let isHeld = false
    const late = bed.proxy.on(
      endsRollout,
      async () => {
        isHeld = true
        await held
        return pass()
      },
      { times: 1 },
    )
    const first = await bed.start(bed.spec({ pools: { worker: {} } }))
    await waitUntil(() => isHeld, { for: 'the write of the release' })
    await first.terminate('terminated by the test')
    await bed.reachThrough(null)

    const second = await bed.skipping.workflow.signalWithStart('clusterRollout', {
      taskQueue: bed.taskQueue,
      workflowId: 'the-next',
      args: [bed.spec({ pools: { worker: {} } })],
      signal: 'pause',
      signalArgs: [],
    })
    await waitUntil(async () => (await bed.record())?.rollout?.includes('/the-next/'), {
      for: 'the next rollout to begin',
    })
    const position = await bed.kube.audit.mark()
    forward()
    await late.hit
    // Reads the delayed write of the first rollout from the audit log, because noderoll may no longer wait for the
    // response.
    const lateWrites = async () =>
      (await bed.kube.audit.writes(position, 'noderoll')).filter(
        ({ verb, resource, requestBody }) =>
          verb === 'update' && resource === 'configmaps' && requestBody.data.state !== 'Updating',
      )
    await waitUntil(async () => (await lateWrites()).length > 0, { for: 'the late write' })
    // Stop the worker before the test reads noderoll's ConfigMap, because the second rollout could still change the
    // ConfigMap.
    await bed.stopWorker()
    await bed.kube.audit.settled()
    const record = await bed.record()

    expect((await lateWrites()).map(({ code }) => code)).toEqual([409])
    expect(record).toMatchObject({ state: 'Updating', rollout: expect.stringContaining('/the-next/') })
    expect(await bed.leaseHolder()).toBe(record?.rollout)

    await bed.startWorker()
    await second.signal('resume')
    expect(await bed.endOf(second)).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running' },
    })
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('CKS-21, CKS-24 does not keep the Lease if releaseCluster is cancelled while it acquires the Lease', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    await bed.roll({ rollout: false, pools: { worker: {} } })
    const gone = `another-server/prod/cluster-rollout/${CLUSTER}/of-long-ago`
    await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { state: 'Updating', rollout: gone } })
    const before = await bed.record()
    const position = await bed.kube.audit.mark()
    const taken = bed.proxy.on(
      { method: 'PUT', path: LEASE },
      async () => {
        await bed.client.workflow.getHandle('the-release').cancel()
        // The response never arrives, so the activity is cancelled before noderoll knows that it has acquired the
        // Lease.
        return loseAnswer({ hang: true })
      },
      { times: 1 },
    )

    const handle = await bed.startType('releaseCluster', bed.target(), 'the-release')
    await taken.hit
    const end = await bed.endOf(handle)

    expect(end.kind).toBe('canceled')
    expect(await bed.leaseHolder()).toBeNull()
    expect(await writesSince(bed, position)).toEqual(['update leases noderoll', 'update leases noderoll'])
    expect(await bed.record()).toEqual(before)
  })
})

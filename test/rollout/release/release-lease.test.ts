import { expect, it } from 'vitest'
import { answer, pass } from '../../support/proxy.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { endOfRelease, GONE, marksLeft, release, releaseAgain, storedWorkers } from '../../support/rollout/releases.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { pausedRollout, writesSince } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'

const LARGE = { worker: { offering: 'large' } } as const
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases'
const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'

useTimeSkipping()

describeRollout('releaseCluster in a cluster whose Lease is held', { proxy: true }, (bed) => {
  async function arrangeLease(holderIdentity: string): Promise<void> {
    const spec = { holderIdentity, acquireTime: '2026-01-01T00:00:00.000000Z' }
    await bed.kube.api.ok('PATCH', `${LEASES}/noderoll`, { spec })
  }

  it('CKS-23 fails if it cannot check the holder, and names the holder and the takeOver option', async () => {
    await storedWorkers(bed, 1)
    await arrangeLease(GONE)
    const start = await bed.kube.audit.mark()

    const ends = [await endOfRelease(bed), await endOfRelease(bed, `${GONE}r`), await bed.roll({ pools: LARGE })]

    for (const end of ends) {
      expect(end).toMatchObject({ kind: 'failed', type: 'ClusterBusy' })
      expect(end).toHaveProperty(
        'message',
        expect.stringContaining(
          `has held the Lease since 2026-01-01T00:00:00.000Z, and this Temporal server does not know it`,
        ),
      )
      expect(end).toHaveProperty('message', expect.stringContaining(`--take-over ${GONE} `))
    }
    expect(await writesSince(bed, start)).toEqual([])
  })

  it('CKS-24 releases the cluster if takeOver names the holder, and writes nothing when it is repeated', async () => {
    await storedWorkers(bed, 1)
    await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { state: 'Updating', rollout: GONE } })
    await arrangeLease(GONE)

    const released = await release(bed, GONE)
    const again = await releaseAgain(bed, GONE)

    expect(released.state).toBe('Running')
    expect(await bed.leaseHolder()).toBeNull()
    expect(await bed.record()).toMatchObject({ state: 'Running' })
    expect(await bed.record()).not.toHaveProperty('rollout')
    expect(again).toEqual([])
  })

  it('CKS-24 prevents all further writes of the former rollout after a takeover', async () => {
    await storedWorkers(bed, 2)
    const former = await pausedRollout(bed, { pools: LARGE })
    await release(bed, (await bed.leaseHolder()) ?? '')
    const next = await pausedRollout(bed, {}, 'the-next')
    const holder = await bed.leaseHolder()
    const record = await bed.record()
    const start = await bed.kube.audit.mark()

    await former.signal('resume')
    const end = await bed.endOf(former)

    expect(end).toMatchObject({ kind: 'failed', type: 'LeaseLost', result: { state: 'Updating' } })
    expect(await writesSince(bed, start)).toEqual([])
    expect(bed.acts(false)).toEqual([])
    expect(await bed.record()).toEqual(record)
    expect(await bed.leaseHolder()).toBe(holder)

    await next.signal('cancel')
    await bed.endOf(next)
  })

  it.each<[string, Record<string, string>, RegExp]>([
    ['another cluster', { identity: 'of-another-cluster' }, /identity of-another-cluster/],
    ['the same cluster under another name', { cluster: 'staging' }, /the cluster name staging, not prod/],
    ['a newer version of noderoll', { version: '3' }, /has version "3"/],
  ])('CKS-00 fails without any write if the stored record belongs to %s', async (_, data, says) => {
    await storedWorkers(bed, 1)
    await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { ...data, state: 'Updating' } })
    await arrangeLease(GONE)
    const start = await bed.kube.audit.mark()

    const end = await endOfRelease(bed, GONE)

    expect(end).toMatchObject({ kind: 'failed' })
    expect(end).toHaveProperty('message', expect.stringMatching(says))
    expect(await writesSince(bed, start)).toEqual([])
    expect(await bed.leaseHolder()).toBe(GONE)
  })

  it('CKS-24 waits 20 seconds after a takeover before it releases the cluster, even if it is cancelled', async () => {
    await storedWorkers(bed, 1)
    await patchNode(bed, 'w-1', {
      metadata: { annotations: marksLeft(await bed.node('w-1'), { boot: 'same' }) },
      spec: { unschedulable: true },
    })
    await arrangeLease(GONE)
    const request = { ...bed.target(), takeOver: GONE }
    const taken = bed.proxy.on({ method: 'PUT', path: `${LEASES}/noderoll` }, pass())
    // Cancel the workflow during the last request of the activity that acquires the Lease.
    bed.proxy.on(
      ({ path }) => path === CONFIG_MAP && taken.hits.length > 0,
      async () => {
        await bed.client.workflow.getHandle('taking-over').cancel()
        return pass()
      },
      { times: 1 },
    )

    const handle = await bed.startType('releaseCluster', request, 'taking-over', bed.skipping)
    await bed.endOf(handle)

    const { events } = await handle.fetchHistory()
    const story = (events ?? []).flatMap((event) => {
      const activity = event.activityTaskScheduledEventAttributes?.activityType?.name
      const seconds = event.timerStartedEventAttributes?.startToFireTimeout?.seconds
      const fired = event.timerFiredEventAttributes
      return activity ?? (seconds === undefined ? (fired ? ['over'] : []) : `wait ${seconds} s`)
    })
    expect(story).toEqual(['checkTarget', 'lookForRelease', 'takeLease', 'wait 20 s', 'over', 'release'])
    expect(marksOf(await bed.node('w-1'))).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('CKS-21 repeats each write until the API server accepts it', async () => {
    await storedWorkers(bed, 1)
    await patchNode(bed, 'w-1', {
      metadata: { annotations: marksLeft(await bed.node('w-1'), { boot: 'same' }) },
      spec: { unschedulable: true },
    })
    const unwritten = [/\/nodes\/w-1/, /\/configmaps\/noderoll/, /\/leases\/noderoll/].map((path) =>
      bed.proxy.on(({ method, path: asked }) => method !== 'GET' && path.test(asked), answer(503, 'busy'), {
        times: 2,
      }),
    )

    const released = await release(bed)

    expect(unwritten.map(({ hits }) => hits.length)).toEqual([2, 2, 2])
    expect(released).toMatchObject({ state: 'Running' })
    expect(marksOf(await bed.node('w-1'))).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  })
})

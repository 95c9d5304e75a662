import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.js'
import { addBudget, podsOf } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { place } from '../../support/rollout/placed-pods.js'
import {
  crashingAfter,
  expireAtFault,
  hasCrashedAgain,
  restartsOf,
  untilReadyInLoop,
} from '../../support/rollout/pod-faults.js'
import { beforeNth } from '../../support/rollout/workloads.js'
import { BED, Living, REBOOT, RESIZE } from './living.js'

const UP_MS = 1_000
/** A proof takes a twentieth of the time limit, which is clearly longer than `UP_MS`. */
const CAREFUL = { ...RESIZE, slowStart: true, workloads: { timeout: '60s' } }

describeRollout('pods that become Ready and then crash', BED, (bed) => {
  const ops = new Living(bed)

  function crashOnChangedNodes(app: string): void {
    makeChangeBad(bed, hasOffering('large'), { crashingApps: { [app]: UP_MS } })
    expireAtFault(bed, app, hasCrashedAgain)
  }

  it.each([
    ['a single replica', ['w-2']],
    ['two replicas with a budget', ['w-2', 'w-3']],
  ])('stop a slow start: %s', async (_, on) => {
    await ops.start(4)
    await place(bed, 'web', { on, startMs: 0 })
    if (on.length > 1) await addBudget(ops.api, 'web', 1, 2)
    crashOnChangedNodes('web')

    expect(await ops.run(CAREFUL), ops.said).toBe('WorkloadsUnhealthy')
    expect(ops.large()).toBeLessThanOrEqual(2)
  })

  it('stop a slow start: a DaemonSet', async () => {
    await ops.start(4)
    await ops.workload('DaemonSet', 'agent', 4)
    await ops.workload('Deployment', 'web', 4)
    crashOnChangedNodes('agent')

    expect([await ops.run(CAREFUL), ops.large()], ops.said).toEqual(['WorkloadsUnhealthy', 1])
  })

  it('fail the last check', async () => {
    await ops.start(1)
    await ops.workload('Deployment', 'web', 1)
    crashOnChangedNodes('web')

    expect(await ops.run({ ...CAREFUL, slowStart: false }), ops.said).toBe('WorkloadsUnhealthy')
  })

  it('fail the soak of a canary', async () => {
    await ops.start()
    await ops.workload('Deployment', 'web', 3, { apart: true })
    beforeNth(bed, 'checkSoak', 1, () => {
      // With short back-offs, the pod is Ready at most checks.
      makeChangeBad(bed, hasOffering('large'), { crashingApps: { web: UP_MS }, backOffMs: 20 })
      return untilReadyInLoop(ops.api, 'web')
    })

    await ops.run({ ...RESIZE, stages: [{ nodes: 1, soak: '2s' }], checkInterval: '1s', workloads: { timeout: '6s' } })

    expect([ops.said, ops.large()]).toEqual([expect.stringMatching(/^SoakFailed.*web/), 1])
  })

  it.each([
    ['is never Ready', 'Deployment', 0],
    ['is Ready when the change opens, and moves to a changed node', 'Deployment', 2_000],
    ['belongs to a DaemonSet, and is Ready after the boot', 'DaemonSet', UP_MS],
  ] as const)('do not stop a good change if the loop is older, and its pod %s', async (_, kind, upMs) => {
    await ops.start(2)
    await ops.workload('Deployment', 'web', 2)
    const on = kind === 'DaemonSet' ? 'w-1' : {}
    await ops.workload(kind, 'leaky', 1, { on, annotations: crashingAfter(upMs), untilReady: false })
    await expect
      .poll(async () => (await podsOf(ops.api, 'leaky')).some(hasCrashedAgain), { timeout: 30_000 })
      .toBe(true)

    expect([await ops.run(CAREFUL), ops.large(), await ops.ready('web')], ops.said).toEqual(['done', 2, 2])
  })

  it('do not stop a good change if a single replica restarts once on a changed node', async () => {
    await ops.start(2)
    await ops.workload('StatefulSet', 'db', 1, { preferred: 'w-2' })
    ops.atStopOf('w-2', async () => {
      await ops.untilStatus('StatefulSet', 'db', 1)
      bed.cluster.kubelets.crashOnce('db-0')
    })

    expect([await ops.run(RESIZE), await ops.ready('db')], ops.said).toEqual(['done', 1])
    expect((await podsOf(ops.api, 'db')).map(restartsOf)).toEqual([1])
  })

  it('are not confused with the restarts of two boots', async () => {
    await ops.start(1)
    await ops.workload('DaemonSet', 'agent', 1)

    expect([await ops.run(RESIZE), await ops.run(REBOOT)], ops.said).toEqual(['done', 'done'])
    expect((await podsOf(ops.api, 'agent')).map(restartsOf)).toEqual([2])
  })
})

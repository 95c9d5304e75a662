import { expect, it } from 'vitest'
import { addBalancedService, EXCLUDED, isExcluded } from '../../support/rollout/balanced-service.ts'
import { addStuckBudget } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { controller, onlyOn, REBOOT } from '../../support/rollout/tied-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'

describeRollout('an ingress with externalTrafficPolicy: Local', {}, (bed) => {
  it('stays reachable while it waits for another pod and for its successor, and its node leaves before the stop', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on: ['w-1'], startMs: 1_000, spec: { priorityClassName: 'system-cluster-critical' } })
    await place(bed, 'queue', { on: ['w-1', 'w-2'], startMs: 0, spec: { terminationGracePeriodSeconds: 2 } })

    expect(await reboot({ startFirst: 'auto' })).toMatchObject({
      kind: 'completed',
      wasCutOff: false,
      isExcludedAtStop: true,
    })
  })

  it.each([
    ['its successor', ['w-1']],
    ['a second replica', ['w-1', 'w-2']],
  ])('gets drain.loadBalancerSettle before its eviction, while %s serves', async (_, on) => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on, startMs: 1_000 })

    const seen = await reboot({ startFirst: 'auto', loadBalancerSettle: '3s' })

    expect(seen).toMatchObject({ kind: 'completed', wasCutOff: false, exclusions: 1 })
    expect(seen.settledMs).toBeGreaterThan(2_900)
  })

  it('stays reachable while the pod of another Service leaves before it', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on: ['w-1'], startMs: 0, spec: { priorityClassName: 'system-cluster-critical' } })
    await place(bed, 'mail', { on: ['w-1', 'w-2'], startMs: 0 })
    await addBalancedService(bed.kube.api, 'mail', 'Local')

    expect(await reboot({ loadBalancerSettle: '2s' })).toMatchObject({
      wasCutOff: false,
      isExcludedAtStop: true,
      result: { warnings: expect.arrayContaining([expect.stringMatching(/mail.* without drain.loadBalancerSettle/)]) },
    })
  })

  it('gets the settle time once, before its eviction, if it cannot move', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on: ['w-1'], startMs: 0, spec: onlyOn('w-1') })

    const seen = await reboot({ loadBalancerSettle: '2s' })

    expect(seen).toMatchObject({ kind: 'completed', exclusions: 1, isExcludedAtStop: true })
    expect(seen.settledMs).toBeGreaterThan(1_900)
  })

  it.each(['web', 'ingress'])(
    'stays reachable if it cannot move, and the budget of %s blocks the drain',
    async (app) => {
      await bed.startCluster({ workers: 2 })
      await place(bed, 'ingress', { on: ['w-1'], startMs: 0, spec: onlyOn('w-1') })
      await place(bed, 'web', { on: ['w-1'], startMs: 0 })
      await addStuckBudget(bed.kube.api, app, 1)

      expect(await reboot({ timeout: '4s', loadBalancerSettle: '1s' })).toMatchObject({
        type: 'DrainBlocked',
        exclusions: 0,
      })
    },
  )

  it('leaves the load balancer before the stop if its pod stays on the node', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on: ['w-1'], startMs: 0 })

    const seen = await reboot({ skip: [{ matchLabels: { app: 'ingress' } }], loadBalancerSettle: '1s' })

    expect(seen).toMatchObject({ kind: 'completed', exclusions: 1, isExcludedAtStop: true })
  })

  /** Reboots w-1. MetalLB and the cloud controllers use a cordoned node, but none with the label. */
  async function reboot(drain: object) {
    const { api, audit } = bed.kube
    const seen = { wasCutOff: false, isExcludedAtStop: false }
    await addBalancedService(api, 'ingress', 'Local')
    const stopWatch = controller(async () => {
      const pods = (await isExcluded(api, 'w-1')) ? await serving(api, 'ingress') : []
      seen.wasCutOff ||= pods.length > 0 && pods.every(({ spec }) => spec.nodeName === 'w-1')
    })
    const atStop = async () => {
      seen.isExcludedAtStop = await isExcluded(api, 'w-1')
    }
    bed.cluster.cloud.onRequest({ call: 'stop' }, atStop, 'arrival')
    await allowStartFirst(bed)
    const position = await audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ ...REBOOT, skipNodes: ['w-2'], drain: { timeout: '60s', ...drain } })

    await stopWatch()
    expect(await isExcluded(api, 'w-1')).toBe(false)
    await audit.settled()
    const requests = await audit.since(position, { user: 'noderoll' })
    const labels = requests.filter(
      ({ code, requestBody }) => code === 200 && requestBody?.metadata?.labels?.[EXCLUDED] === '',
    )
    const eviction = requests.find(({ subresource, name }) => subresource === 'eviction' && name.startsWith('ingress'))
    return { ...end, ...seen, exclusions: labels.length, settledMs: Number(eviction?.time) - Number(labels[0]?.time) }
  }
})

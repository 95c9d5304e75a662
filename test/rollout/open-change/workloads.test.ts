import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.js'
import { leftOpenBy, openChangesOf, outcomeOf, rollRepeatedly, sayEnd } from '../../support/open-change/ends.js'
import { labelNodes } from '../../support/rollout/batch-nodes.js'
import { runWorkload } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { planOf, stopped } from '../../support/rollout/jobs.js'
import { serving, setReady, untilReadyReplicas } from '../../support/rollout/workloads.js'
import { waitUntil } from '../../support/wait.js'

const pools = { worker: { offering: 'large' } }

describeRollout('a change that breaks a workload', { keepsWorker: true }, (bed) => {
  const untilServing = (app: string, count: number) =>
    waitUntil(async () => (await serving(bed.kube.api, app)).length === count, { for: `${count} pods of ${app}` })

  /** Starts a cluster whose DaemonSet fails on large machines. Returns the repair. */
  async function startWithBadChange(workers: number): Promise<() => void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
    await runWorkload(bed.kube.api, 'DaemonSet', 'ingress', { on: {}, replicas: workers })
    bed.expiresAt = /^verifyHealth.*ingress/
    return makeChangeBad(bed, hasOffering('large'), { failingApps: ['ingress'] })
  }

  it('CKS-30 stays at its first node in each retry, and continues after a repair', async () => {
    const repair = await startWithBadChange(3)

    const outcomes = await rollRepeatedly(bed, bed.spec({ pools }), 3)

    expect(outcomes).toEqual(['VerifyFailed', 'VerifyFailed', 'VerifyFailed'])
    expect(offerings(bed)).toEqual(['large', 'small', 'small'])
    expect((await bed.record())?.lastError).toContain('ingress')

    repair()
    bed.expiresAt = null
    await untilServing('ingress', 3)
    const end = await bed.roll({ pools })

    expect(end).toMatchObject({ result: { outcome: 'done', state: 'Running', lastError: null } })
    expect([offerings(bed), leftOpenBy(end)]).toEqual([['large', 'large', 'large'], []])
  })

  it('fails again although no node is left to change', async () => {
    await startWithBadChange(1)

    expect(await rollRepeatedly(bed, bed.spec({ pools }), 2)).toEqual(['VerifyFailed', 'VerifyFailed'])
  })

  it('continues when the workload has been deleted', async () => {
    await startWithBadChange(2)
    await bed.roll({ pools })

    await bed.kube.api.ok('DELETE', '/apis/apps/v1/namespaces/default/daemonsets/ingress')
    await untilServing('ingress', 0)
    bed.expiresAt = null

    expect(sayEnd(await bed.roll({ pools }))).toMatch(/^done/)
    expect(offerings(bed)).toEqual(['large', 'large'])
  })

  it('takes corrected settings to the broken node first', async () => {
    await startWithBadChange(3)
    await bed.roll({ pools, nodes: ['w-2'] })
    bed.expiresAt = null

    const end = await bed.roll({ pools: { worker: { offering: 'huge' } } })

    expect(sayEnd(end)).toMatch(/^done/)
    expect(stopped(bed)).toEqual(['w-2', 'w-2', 'w-1', 'w-3'])
    expect(await serving(bed.kube.api, 'ingress')).toHaveLength(3)
  })

  it('appears in the result, the status and the plan, also after a release', async () => {
    await startWithBadChange(2)

    const end = await bed.roll({ pools })
    await (await bed.startType('releaseCluster', bed.target())).result()
    const status = await (await bed.startType('clusterStatus', bed.target())).result()
    const plan = await planOf(bed, bed.spec({ pools }))

    const id = leftOpenBy(end)[0]?.failure?.id
    const failure = { id, type: 'VerifyFailed', message: expect.stringContaining('ingress') }
    expect(id).toEqual(expect.any(String))
    for (const open of [leftOpenBy(end), openChangesOf(status), openChangesOf(plan)])
      expect(open).toMatchObject([{ pool: 'worker', failure }])
  })

  it('continues after a person has accepted the failure, but only past this failure', async () => {
    await startWithBadChange(3)
    const idOf = async () => leftOpenBy(await bed.roll({ pools }))[0]?.failure?.id
    const accept = async (id: string | undefined) =>
      bed.endOf(await bed.startType('acceptFailure', { spec: bed.target(), id, by: 'ops', reason: 'not in use' }))
    const first = await idOf()

    const [unknown, accepted] = [await accept('no-such-id'), await accept(first)]
    const second = await idOf()
    const outdated = await accept(first)

    expect([unknown.kind, accepted.kind, outdated.kind]).toEqual(['failed', 'completed', 'failed'])
    expect([undefined, first]).not.toContain(second)
    expect(offerings(bed)).toEqual(['large', 'large', 'small'])
  })

  it.each([
    ['a later node has a pod of it too', ['w-1', 'w-4']],
    ['no later node has a pod of it', ['w-1']],
  ])('fails if a recovered pod crashes later on a changed node, and %s', async (_, nodes) => {
    const { api } = bed.kube
    const replicas = nodes.length
    await bed.startCluster({ workers: 4 })
    await bed.startWorker()
    await labelNodes(bed, nodes, { web: 'yes' })
    await runWorkload(api, 'Deployment', 'web', { on: { web: 'yes' }, replicas, apart: true })
    await untilReadyReplicas(api, 'web', replicas)
    bed.beforeStep = async (name, { node }) => {
      if (name !== 'stopMachine') return
      if (node?.node === 'w-2' || node?.node === 'w-3') await untilReadyReplicas(api, 'web', replicas)
      if (node?.node !== 'w-3') return
      await setReady(api, 'web', false, 'w-1')
      await untilReadyReplicas(api, 'web', replicas - 1)
      bed.expiresAt = /^awaitWorkloads.*web/
    }

    const end = await bed.roll({ pools, workloads: { timeout: '1m' } })

    expect(outcomeOf(end), sayEnd(end)).toBe('WorkloadsUnhealthy')
    expect(await serving(api, 'web')).toHaveLength(replicas - 1)
    expect(nodes.filter((node) => stopped(bed).includes(node))).toEqual(['w-1'])

    bed.beforeStep = null
    bed.expiresAt = null
    await setReady(api, 'web', true)

    expect(sayEnd(await bed.roll({ pools }))).toMatch(/^done/)
  })

  it('stays open after a trial, which says that no pod has started on its node', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-2' })
    makeChangeBad(bed, hasOffering('large'), { cannotStartPods: true })

    const end = await bed.roll({ pools, limit: 1 })

    expect(sayEnd(end)).toMatch(/^done; .*(pod|workload)/)
    expect(leftOpenBy(end).map(({ pool, failure }) => [pool, failure?.type])).toEqual([['worker', undefined]])
  })
})

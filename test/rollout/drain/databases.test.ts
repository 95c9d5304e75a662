import { expect, it } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { POD_TIMES } from '../../../simulation/kubelets/pod-object.ts'
import type { Finding } from '../../../src/core/findings/finding.ts'
import { remediesOf, remedyOf } from '../../support/open-change/remedies.ts'
import { addBudget, BUDGETS, PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, place } from '../../support/rollout/placed-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'
import { BED, Living, RESIZE } from '../living/living.ts'

/** The proof takes 4 s. */
const SPEC = { ...RESIZE, workloads: { timeout: '80s' } }
const SHARED = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }

describeRollout('a replicated database', BED, (bed) => {
  const ops = new Living(bed)
  const findingsOf = async (spec: object): Promise<Finding[]> =>
    (await (await bed.startType('planRollout', bed.spec(spec))).result()).findings

  async function startDatabase(on: string[]): Promise<void> {
    await ops.start(3)
    const spec = { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } }
    await ops.api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', { metadata: { name: 'data' }, spec })
    await place(bed, 'db', { kind: 'StatefulSet', on, startMs: 0, spec: SHARED })
  }

  it.each([
    ['on two nodes', ['w-1', 'w-2'], false],
    ['on one node, under a budget', ['w-1', 'w-1'], true],
  ])('without a probe gets time for each replica: %s', async (_, on, hasBudget) => {
    await startDatabase(on)
    if (hasBudget) await addBudget(ops.api, 'db', 1, 2)
    const spec = { ...SPEC, nodes: [...new Set(on)] }
    await waitUntil(async () => (await serving(ops.api, 'db')).every(hasCaughtUp), { for: 'both replicas' })
    const fewest = await fewestAvailable(bed, 'db', 4)

    expect((await findingsOf(spec)).filter(({ code }) => code === 'noReadinessProbe')).toHaveLength(1)
    expect([await ops.run(spec), fewest()], ops.said).toEqual(['done', 1])
  })

  it('keeps its primary until the last node, and then until its switchover', async () => {
    await startDatabase(['w-1', 'w-2'])
    const giveRole = (pod: string, role: string) =>
      ops.api.ok('PATCH', `${PODS}/${pod}`, { metadata: { labels: { role } } })
    await giveRole('db-0', 'master')
    const budget = { minAvailable: 1, selector: { matchLabels: { role: 'master' } } }
    await ops.api.ok('POST', BUDGETS, { metadata: { name: 'db' }, spec: budget })
    const spec = { ...RESIZE, skipNodes: ['w-3'] }
    bed.expiresAt = /protected by budget/

    const findings = await findingsOf(spec)

    expect(findings.map(({ code }) => code)).toEqual(expect.arrayContaining(['primaryLast', 'budgetOfOperator']))
    expect(findings.filter(({ fails }) => fails)).toEqual([])
    expect([await ops.run(spec), ops.stops()], ops.said).toEqual(['DrainBlocked', ['w-2']])
    expect(remediesOf(ops.last).filter(({ command }) => command?.[2]?.startsWith('pdb/'))).toEqual([])

    await giveRole('db-1', 'master')
    await giveRole('db-0', 'replica')
    expect(await ops.run(spec), ops.said).toBe('done')
  })

  it('keeps its last good pod while its update is stuck, and goes on after the rollback', async () => {
    await ops.start(3)
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1', 'w-3'], startMs: 0 })
    await ops.deploy('StatefulSet', 'db', { [POD_TIMES.crashAfterMs]: '0' })
    await ops.deletePods('db', 'w-3')
    const spec = { ...RESIZE, nodes: ['w-1'] }
    const isPredicted = async () => (await findingsOf(spec)).some(({ code, fails }) => code === 'updateStuck' && fails)
    await waitUntil(isPredicted, { for: 'the stuck update in the plan', everyMs: 1_000 })
    bed.expiresAt = /is kept running/

    expect([await ops.run(spec), await ops.ready('db'), ops.stops()], ops.said).toEqual(['DrainBlocked', 1, []])
    expect(remedyOf(ops.last, 'repair').command).toContain('statefulset/db')

    bed.expiresAt = null
    await ops.deploy('StatefulSet', 'db', { [POD_TIMES.crashAfterMs]: null })
    await ops.api.ok('DELETE', `${PODS}/db-1`)
    expect([await ops.run(spec), await ops.ready('db')], ops.said).toEqual(['done', 2])
  })
})

function hasCaughtUp({ status }: KubeObject): boolean {
  const ready = status.conditions.find(({ type }: { type: string }) => type === 'Ready')
  return Date.now() - Date.parse(ready.lastTransitionTime) > 4_000
}

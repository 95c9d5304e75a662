import { expect, it } from 'vitest'
import type { Remedy } from '../../../src/client/index.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { follow, remediesOf } from '../../support/open-change/remedies.ts'
import { addBudget, BUDGETS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { fewestAvailable, place } from '../../support/rollout/placed-pods.ts'
import { placeDatabase, REBOOT } from '../../support/rollout/tied-pods.ts'
import { setReady, untilEstablished, untilReadyReplicas } from '../../support/rollout/workloads.ts'

describeRollout('a disruption budget that cannot allow the drain', {}, (bed) => {
  /** Checks that the plan predicts the stop at this wait, or else the refusal, and that the database survives. */
  async function untilBlocked(code: string, wait: RegExp | null): Promise<Record<'plan' | 'error', readonly Remedy[]>> {
    await placeDatabase(bed, 'w-1')
    const fewest = await fewestAvailable(bed, 'db')
    await bed.startWorker()
    const { findings = [] } = await planOf(bed, bed.spec(REBOOT))
    const failures = findings.filter(({ fails, level }) => fails ?? level === 'refusal')
    expect(failures).toMatchObject([wait ? { code, fails: 'budget' } : { code, level: 'refusal' }])
    bed.expiresAt = wait
    const end = await bed.roll(REBOOT)
    bed.expiresAt = null
    expect([outcomeOf(end), stopped(bed), fewest()], sayEnd(end)).toEqual([
      wait ? 'DrainBlocked' : 'SettingsRefused',
      [],
      1,
    ])
    return { plan: failures[0]?.remedies ?? [], error: remediesOf(end) }
  }

  async function expectToHelp(remedy: Remedy | undefined): Promise<void> {
    if (remedy === undefined) throw new Error('the remedy is missing')
    const end = await bed.roll(await follow(bed, remedy, bed.spec(REBOOT)))
    expect(outcomeOf(end), sayEnd(end)).toBe('done')
    expect(stopped(bed)).toHaveLength((await bed.nodes()).length)
  }

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each([
    ['error', 'spec'],
    ['error', 'command'],
    ['plan', 'command'],
  ] as const)('needs a pod on the only worker: the %s has a %s that helps', async (source, field) => {
    await bed.startCluster({ workers: 1 })
    await place(bed, 'dns', { on: ['w-1', 'w-1'], startMs: 0, spec: { priorityClassName: 'system-cluster-critical' } })
    await addBudget(bed.kube.api, 'dns', 1, 2)

    const remedies = await untilBlocked('budgetNeedsNode', /needs 1 healthy, has 1/)

    await expectToHelp(remedies[source].find((one) => one[field]))
  })

  it('protects an application without a Ready pod', async () => {
    await bed.startCluster({ workers: 2 })
    const { api } = bed.kube
    await place(bed, 'broken', { on: ['w-1', 'w-2'] })
    await untilEstablished(api, 'broken')
    await setReady(api, 'broken', false)
    await untilReadyReplicas(api, 'broken', 0)
    await addBudget(api, 'broken', 1, 0)

    const { plan, error } = await untilBlocked('budgetUnhealthy', /protected by budget/)

    const patch = plan.find(({ command }) => command)
    expect(error).toContainEqual(patch)
    await expectToHelp(patch)
  })

  it('has maxUnavailable 0, so that another replica would not help', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    const spec = { maxUnavailable: 0, selector: { matchLabels: { app: 'web' } } }
    await bed.kube.api.ok('POST', BUDGETS, { metadata: { name: 'web' }, spec })

    const { plan, error } = await untilBlocked('budgetNeverAllows', null)

    const patch = plan.find(({ command }) => command)
    expect(JSON.stringify([plan, error])).not.toContain('replica')
    expect(error).toEqual(plan)
    await expectToHelp(patch)
  })
})

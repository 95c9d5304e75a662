import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { answer } from '../../support/proxy.ts'
import { addBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

/** Full pages would hold 25,000 pods. */
const EMPTY_PAGES = 50

describeRollout('the pods in a plan', { proxy: true }, (bed) => {
  it('come from one list, for which the plan has 12 minutes and no limit of pages', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-2' })
    await addBudget(bed.kube.api, 'web', 1)
    const lastPage = await bed.kube.api.ok('GET', '/api/v1/pods')
    let pages = 0
    bed.proxy.on(
      ({ path }) => path.startsWith('/api/v1/pods') && !path.includes('watch=true'),
      () => answer(200, pages++ < EMPTY_PAGES ? { metadata: { continue: 'next' } } : lastPage),
    )
    await bed.startWorker()

    const handle = await bed.startType('planRollout', bed.spec({ pools: { worker: { offering: 'large' } } }))
    const plan = (await handle.result()) as unknown as PlanReport

    expect(plan.refusals).toEqual([expect.stringContaining('cannot drain w-2')])
    expect(pages).toBe(EMPTY_PAGES + 1)
    const steps = (await handle.fetchHistory()).events?.flatMap((one) => one.activityTaskScheduledEventAttributes ?? [])
    expect(Number(steps?.at(-1)?.startToCloseTimeout?.seconds)).toBe(720)
  })
})

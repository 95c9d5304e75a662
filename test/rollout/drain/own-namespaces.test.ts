import { expect, it } from 'vitest'
import { addBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('the cost of a drain', {}, (bed) => {
  it('lists budgets and Services only in the namespaces of its pods', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-1', replicas: 2 })
    await addBudget(bed.kube.api, 'web', 1, 2)
    await runWorkload(bed.kube.api, 'Deployment', 'paced', { on: {}, preferred: 'w-1', replicas: 2 })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end.kind).toBe('completed')
    await bed.kube.audit.settled()
    const requests = await bed.kube.audit.since(position, { user: 'noderoll' })
    const sinceCordon = requests.slice(requests.findIndex(({ requestBody }) => requestBody?.spec?.unschedulable))
    for (const kind of ['poddisruptionbudgets', 'services']) {
      const lists = sinceCordon.filter(({ verb, resource }) => verb === 'list' && resource === kind)
      expect(new Set(lists.map(({ namespace }) => namespace)), kind).toEqual(new Set(['default']))
    }
  })
})

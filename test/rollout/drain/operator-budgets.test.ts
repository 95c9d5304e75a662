import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.js'
import { remediesOf } from '../../support/open-change/remedies.js'
import { addBudget, BUDGETS } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { addOperatorPod, controller, REBOOT } from '../../support/rollout/tied-pods.js'

describeRollout('the budget of a storage operator', {}, (bed) => {
  it('is named in the plan, predicts no failure, and leaves no warning after the operator has lifted it', async () => {
    await startWithInstanceManager()
    controller(
      async () => (await bed.node('w-1')).spec.unschedulable && bed.kube.api.call('DELETE', `${BUDGETS}/manager`),
    )

    const plan: PlanReport = await (await bed.startType('planRollout', bed.spec(REBOOT))).result()

    expect(plan).toMatchObject({ predictedFailures: [], warnings: [expect.stringContaining('default/manager')] })
    expect(JSON.stringify(plan.findings)).not.toMatch(/kubectl|replica|waitCompleted/)
    expect(await bed.roll(REBOOT)).toMatchObject({ kind: 'completed', result: { warnings: [] } })
  })

  it('gets no remedy that removes it while it protects the last copy of a volume', async () => {
    await startWithInstanceManager()

    const end = await bed.roll({ ...REBOOT, drain: { timeout: '3s' } })

    const message = expect.stringMatching(/operator of InstanceManager.longhorn.io decides .* may be protecting data/)
    expect(end).toMatchObject({ type: 'DrainBlocked', message })
    expect(JSON.stringify(remediesOf(end))).not.toMatch(/kubectl|force|drain.skip|replica/)
  })

  /** Longhorn's budgets have no owner. It deletes one after the cordon, once the data is safe. */
  async function startWithInstanceManager(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    const owner = { apiVersion: 'longhorn.io/v1beta2', kind: 'InstanceManager', name: 'manager' }
    await addOperatorPod(bed, {
      app: 'manager',
      name: 'manager',
      owner,
      spec: { nodeName: 'w-1', restartPolicy: 'Never' },
    })
    await addBudget(bed.kube.api, 'manager', 1)
    await bed.startWorker()
  }
})

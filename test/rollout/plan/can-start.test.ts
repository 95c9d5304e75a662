import { expect, it, onTestFinished } from 'vitest'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { writesSince } from '../../support/rollout/story-world.ts'
import { waitUntil } from '../../support/wait.ts'

const ROLE = '/apis/rbac.authorization.k8s.io/v1/clusterroles/noderoll'
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const pools = { worker: { offering: 'large' } }

describeRollout('a rollout that cannot start', { keepsWorker: true }, (bed) => {
  async function forbidEvictions(): Promise<void> {
    const { rules } = await bed.kube.api.ok<{ rules: { resources?: string[] }[] }>('GET', ROLE)
    await bed.kube.api.ok('PATCH', ROLE, { rules: rules.filter((rule) => !rule.resources?.includes('pods/eviction')) })
    onTestFinished(() => grantNoderoll(bed.kube))
  }

  it.each([
    { says: 'may not create pods/eviction', type: 'NotAllowed', cause: forbidEvictions },
    { says: 'deploy/records.yaml', type: 'NotAllowed', cause: () => bed.kube.api.ok('DELETE', CONFIG_MAP) },
    {
      says: '--take-over lost/default/rollout/run',
      type: 'ClusterBusy',
      cause: () => bed.kube.api.ok('PATCH', LEASE, { spec: { holderIdentity: 'lost/default/rollout/run' } }),
    },
  ])('is refused in the plan and before any write: $says', async ({ says, type, cause }) => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    await cause()
    const start = await bed.kube.audit.mark()

    const refused = () => planOf(bed, bed.spec({ pools })).then((plan) => plan.refusals.length > 0 && plan)
    const plan = await waitUntil(refused, { for: 'a refusal in the plan' })
    const end = await bed.roll({ pools })

    expect(withSentences(plan)).toMatchObject({ refusals: [expect.stringContaining(says)], warnings: [] })
    expect(plan.missingRecords).toEqual(says.includes('records') ? ['ConfigMap'] : undefined)
    expect(end).toMatchObject({ kind: 'failed', type, message: expect.stringContaining(says) })
    expect(await writesSince(bed, start)).toEqual([])
  })
})

import { expect, it, onTestFinished } from 'vitest'
import { outcomeOf, sayEnd } from '../support/open-change/ends.js'
import { PODS, podsOf } from '../support/rollout/batch-pods.js'
import { describeRollout } from '../support/rollout/describe-rollout.js'
import { planOf } from '../support/rollout/jobs.js'
import { allowStartFirst } from '../support/rollout/start-first-role.js'
import { REBOOT } from '../support/rollout/tied-pods.js'
import { placeWriter } from '../support/rollout/writers.js'
import { waitUntil } from '../support/wait.js'

const ADMISSION = '/apis/admissionregistration.k8s.io/v1'
const RULES = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['pods'] }]
const SPEC = { ...REBOOT, nodes: ['w-1'] }

describeRollout('a writer whose stop the admission does not pass', {}, (bed) => {
  /** Creates one object of each kind, and waits until the API server uses them. */
  async function startWith(objects: Record<string, object>) {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    await allowStartFirst(bed)
    await bed.startWorker()
    const most = await placeWriter(bed, 'db', { stopSeconds: 2 })
    for (const [kind, fields] of Object.entries(objects)) {
      await api.ok('POST', `${ADMISSION}/${kind}`, { metadata: { name: 'guard' }, ...fields })
      onTestFinished(async () => void (await api.call('DELETE', `${ADMISSION}/${kind}/guard`)))
    }
    const path = `${PODS}/${(await podsOf(api, 'db'))[0]?.metadata.name}?dryRun=All`
    const isActive = async () => (await api.call('PATCH', path, { spec: { activeDeadlineSeconds: 1 } })).status >= 400
    await waitUntil(isActive, { for: 'the admission' })
    const { findings = [] } = await planOf(bed, bed.spec(SPEC))
    return { most, warnings: findings.filter(({ level }) => level === 'warning' || level === 'refusal') }
  }

  it('is refused if a policy forbids its stop, and evicted once its data is given up', async () => {
    const validations = [{ expression: '!has(object.spec.activeDeadlineSeconds)', message: 'no deadlines' }]
    const { most, warnings } = await startWith({
      validatingadmissionpolicies: { spec: { matchConstraints: { resourceRules: RULES }, validations } },
      validatingadmissionpolicybindings: { spec: { policyName: 'guard', validationActions: ['Deny'] } },
    })

    const end = await bed.roll({ ...SPEC, acceptDataLoss: { workloads: ['default/db'] } })

    expect(warnings).toMatchObject([
      { level: 'refusal', code: 'twoWriters', reason: expect.stringContaining('no deadlines') },
    ])
    expect([outcomeOf(end), most()], sayEnd(end)).toEqual(['done', 2])
  })

  it('keeps running while a webhook is down, which the plan has named', async () => {
    const webhook = {
      name: 'guard.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      rules: RULES,
      matchConditions: [{ name: 'stops', expression: 'has(object.spec.activeDeadlineSeconds)' }],
      clientConfig: { service: { name: 'missing', namespace: 'default' } },
    }
    const { most, warnings } = await startWith({ validatingwebhookconfigurations: { webhooks: [webhook] } })

    const end = await bed.roll({ ...SPEC, drain: { timeout: '5s' } })

    expect(warnings).toMatchObject([{ code: 'stopFails' }])
    expect([outcomeOf(end), most()], sayEnd(end)).toEqual(['DrainBlocked', 1])
  })
})

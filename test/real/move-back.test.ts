import { expect, it, onTestFinished } from 'vitest'
import { outcomeOf } from '../support/open-change/ends.ts'
import { addBudget, runWorkload } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { serving } from '../support/rollout/workloads.ts'

const RBAC = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings'
const RESIZE = { pools: { worker: { offering: 'large' } } }

describeRollout('a crashing single replica whose budget needs no pod', {}, (bed) => {
  it('stays without the role noderoll-force, moves back with it, and returns after the repair', async () => {
    const { api } = bed.kube
    const servesOn = async () => (await serving(api, 'db')).map(({ spec }) => spec.nodeName)
    const { kubelets } = await bed.startCluster({ workers: 2 })
    await runWorkload(api, 'StatefulSet', 'db', { on: {}, preferred: 'w-2' })
    await addBudget(api, 'db', 0, 1)
    kubelets.script('w-1', { failingApps: ['db'], backOffMs: 20 })
    await bed.startWorker()

    expect(JSON.stringify(await bed.roll(RESIZE))).toContain('its deletion needs the ClusterRole noderoll-force')
    expect(await servesOn()).toEqual([])

    const { roleRef, subjects } = await api.ok('GET', `${RBAC}/noderoll`)
    await api.ok('POST', RBAC, {
      metadata: { name: 'force' },
      roleRef: { ...roleRef, name: 'noderoll-force' },
      subjects,
    })
    onTestFinished(async () => void (await api.call('DELETE', `${RBAC}/force`)))
    expect([outcomeOf(await bed.roll(RESIZE)), await servesOn()]).toEqual(['WorkloadsUnhealthy', ['w-2']])

    // The trial must take the pod from the node that it prefers.
    kubelets.script('w-1', { failingApps: [] })
    expect(outcomeOf(await bed.roll(RESIZE))).toBe('done')
  })
})

import { expect, it } from 'vitest'
import { outcomeOf } from '../support/open-change/ends.ts'
import { cordon, patchNode } from '../support/rollout/batch-nodes.ts'
import { PODS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { allowDrain, drainSpec } from '../support/rollout/drain-shell.ts'
import { serving } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

const JOBS = '/apis/batch/v1/namespaces/default/jobs'
const labels = { app: 'render' }

describeRollout('a Job with two pods and one retry, and the real Job controller', {}, (bed) => {
  it('keeps its second pod, although its status lacks the eviction of the first', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 3 })
    await Promise.all([bed.startWorker(), allowDrain(bed), cordon(bed, 'w-3')])
    const apart = [{ labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' }]
    const spec = {
      restartPolicy: 'Never',
      containers: [{ name: 'main', image: 'registry.example/app:1' }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } },
    }
    const job = {
      parallelism: 2,
      backoffLimit: 1,
      podReplacementPolicy: 'Failed',
      template: { metadata: { labels }, spec },
    }
    await api.ok('POST', JOBS, { metadata: { name: 'render' }, spec: job })
    await waitUntil(async () => (await serving(api, 'render')).length === 2, { for: 'the job' })
    await patchNode(bed, 'w-3', { spec: { unschedulable: null } })
    const first = (await serving(api, 'render')).find((pod) => pod.spec.nodeName === 'w-1')
    await api.ok('DELETE', `${PODS}/${first?.metadata.name}`)

    const end = await bed.endOf(await bed.start({ ...drainSpec(bed, { names: ['w-2'] }), drain: { timeout: '3s' } }))

    expect([outcomeOf(end), (await api.ok('GET', `${JOBS}/render`)).status.failed]).toEqual(['DrainBlocked', undefined])
    expect((await serving(api, 'render')).map((pod) => pod.spec.nodeName)).toEqual(['w-2'])
  })
})

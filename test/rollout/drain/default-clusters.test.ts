import { expect, it, onTestFinished } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { sayEnd } from '../../support/open-change/ends.ts'
import { DEFAULT_CLUSTERS } from '../../support/platforms/default-clusters.ts'
import { cordon, labelNodes, patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowDrain, cordonedNodes, drainSpec } from '../../support/rollout/drain-shell.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { waitUntil } from '../../support/wait.ts'

const [OLD, NEW] = [
  ['w-1', 'w-2'],
  ['w-3', 'w-4'],
]

describeRollout('a move on a new cluster', {}, (bed) => {
  async function create(object: KubeObject): Promise<void> {
    const { api } = bed.kube
    const { apiVersion, kind, metadata } = object
    const path = `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}/namespaces/${metadata.namespace}/${kind?.toLowerCase()}s`
    await api.call('POST', '/api/v1/namespaces', { metadata: { name: metadata.namespace } })
    await api.ok('POST', path, object)
    onTestFinished(async () => void (await api.call('DELETE', `${path}/${metadata.name}`)))
  }

  it.each(Object.entries(DEFAULT_CLUSTERS))(
    'of %s gets its all-clear',
    async (_, { poolLabels, objects, ofOldPool, mayLoseData = [] }) => {
      const labelsOf = (pool: string) => Object.fromEntries(poolLabels.map((key) => [key, pool]))
      await bed.startCluster({ workers: 4 })
      await Promise.all([bed.startWorker(), allowDrain(bed), allowTestPod(bed)])
      await labelNodes(bed, OLD, { ...labelsOf('old'), ...ofOldPool?.labels })
      await labelNodes(bed, NEW, labelsOf('new'))
      for (const node of NEW) await cordon(bed, node)
      for (const object of objects) await create(object as unknown as KubeObject)
      const wanted = objects.reduce((sum, { spec }) => sum + (Object(spec).replicas ?? 0), 0)
      const areReady = async () => {
        const pods = await bed.kube.api.list<PodObject>('/api/v1/pods')
        const ofAgent = ({ metadata }: PodObject) => JSON.stringify(metadata).includes('"DaemonSet"')
        return pods.filter((pod) => !ofAgent(pod)).length === wanted && pods.every(isReady)
      }
      await waitUntil(areReady, { for: 'the add-ons' })
      for (const node of NEW) await patchNode(bed, node, { spec: { unschedulable: null } })
      const [selector, to] = ['old', 'new'].map((pool) => `${poolLabels[0]}=${pool}`)

      const spec = {
        ...drainSpec(bed, { selector, to, soak: '1s', ignore: ofOldPool?.ignore.slice() }),
        acceptDataLoss: { workloads: mayLoseData },
      }

      const end = await bed.endOf(await bed.start(spec))

      expect(end, sayEnd(end)).toMatchObject({ result: { allClear: true } })
      expect(Object(end).result.drain).not.toHaveProperty('untested')
      expect(await cordonedNodes(bed)).toEqual(OLD)
    },
  )

  it('of Windows nodes gets its all-clear, which says that no test pod has run', async () => {
    await bed.startCluster({ workers: 4 })
    await Promise.all([bed.startWorker(), allowDrain(bed), allowTestPod(bed)])
    await labelNodes(bed, OLD, { pool: 'old', 'kubernetes.io/os': 'windows' })
    await labelNodes(bed, NEW, { pool: 'new', 'kubernetes.io/os': 'windows' })

    const end = await bed.endOf(await bed.start(drainSpec(bed, { selector: 'pool=old', to: 'pool=new', soak: '1s' })))

    const untested = [expect.stringMatching(/no test pod has run on w-3, w-4.*Linux/)]
    expect(end, sayEnd(end)).toMatchObject({ result: { allClear: true, drain: { untested } } })
  })
})

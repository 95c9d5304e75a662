import { expect, it } from 'vitest'
import { AVOID_TAINT } from '../../../src/core/marks/avoid.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const HOST = 'kubernetes.io/hostname'
const preference = { matchExpressions: [{ key: HOST, operator: 'In', values: ['w-1'] }] }
const PREFERS = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } }

describeRollout('the soft taint', { judgesItself: true }, (bed) => {
  it('outweighs free room and a preference, but blocks no pod', async () => {
    const { api } = bed.kube
    const nodeOf = async (name: string, spec: object, cpu = '10m') => {
      const containers = [{ name: 'main', image: 'app', resources: { requests: { cpu } } }]
      await api.ok('POST', PODS, { metadata: { name }, spec: { containers, ...spec } })
      return waitUntil(async () => (await api.ok('GET', `${PODS}/${name}`)).spec.nodeName, { for: name })
    }
    await bed.startCluster({ workers: 2 })
    await bed.untilNodesTakePods()
    await api.ok('PATCH', '/api/v1/nodes/w-1', { spec: { taints: [AVOID_TAINT] } })
    await nodeOf('filler', { nodeSelector: { [HOST]: 'w-2' } }, '1')

    expect({
      pinned: await nodeOf('pinned', { nodeSelector: { [HOST]: 'w-1' } }),
      tolerant: await nodeOf('tolerant', { affinity: PREFERS, tolerations: [{ operator: 'Exists' }] }),
      plain: await nodeOf('plain', {}),
      preferring: await nodeOf('preferring', { affinity: PREFERS }),
    }).toEqual({ pinned: 'w-1', tolerant: 'w-1', plain: 'w-2', preferring: 'w-2' })
  })
})

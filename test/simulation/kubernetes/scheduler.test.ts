import { beforeEach, expect, it } from 'vitest'
import { aVolume, onlyWhere } from '../../support/rollout/local-volumes.ts'
import { CONTAINER, conditionOf, NODES, onBoth, PODS } from './conformance.ts'
import { bound, count, LABELS, namesOf, nodesOf, workloadPods } from './workload-pods.ts'

onBoth('the scheduler', (cluster) => {
  beforeEach(async () => {
    await cluster().clean()
  })

  const { run, untilPods } = workloadPods(cluster)

  const add = (name: string, spec: object = {}) =>
    cluster().ok('POST', PODS, {
      metadata: { name, labels: LABELS },
      spec: { containers: [CONTAINER], ...spec },
    })

  const untilPending = (name: string) =>
    cluster().until(
      `${PODS}/${name}`,
      'have no place',
      (pod) => conditionOf(pod, 'PodScheduled')?.reason === 'Unschedulable',
    )

  /** Waits until the scheduler knows the node and places pods on it. */
  const untilKnown = async (name: string) => {
    await cluster().ok('POST', PODS, {
      metadata: { name: `probe-of-${name}`, labels: { app: 'probe' } },
      spec: { containers: [CONTAINER], nodeSelector: { 'kubernetes.io/hostname': name } },
    })
    await cluster().until(`${PODS}/probe-of-${name}`, 'have a place', ({ spec }) => spec.nodeName === name)
    await cluster().ok('DELETE', `${PODS}/probe-of-${name}`, { gracePeriodSeconds: 0 })
  }

  it('spreads the pods of a Deployment over all nodes', async () => {
    for (const name of ['n-1', 'n-2', 'n-3']) {
      await cluster().addNode(name)
      await untilKnown(name)
    }
    await run('deployments', { replicas: 3 })

    expect(nodesOf(await untilPods('three pods', (list) => count(list, 3)))).toEqual(['n-1', 'n-2', 'n-3'])
  })

  it.each([
    ['is cordoned', { spec: { unschedulable: true } }],
    ['has a taint with the effect NoSchedule', { spec: { taints: [{ key: 'special', effect: 'NoSchedule' }] } }],
    ['has a taint with the effect NoExecute', { spec: { taints: [{ key: 'special', effect: 'NoExecute' }] } }],
    ['is not ready', { ready: 'False' }],
  ])('leaves a pod pending until there is a suitable node (the first node %s)', async (_, options) => {
    await cluster().addNode('n-1', options)
    await add('web')

    const { spec, status } = await untilPending('web')
    expect(spec).not.toHaveProperty('nodeName')
    expect(status.phase).toBe('Pending')
    await cluster().addNode('n-2')
    expect(nodesOf(await untilPods('a place', bound))).toEqual(['n-2'])
  })

  it('binds a pending pod to a cordoned node after the node is uncordoned', async () => {
    await cluster().addNode('n-1', { spec: { unschedulable: true } })
    await add('web')
    await untilPending('web')

    await cluster().ok('PATCH', `${NODES}/n-1`, { spec: { unschedulable: false } })

    expect(nodesOf(await untilPods('a place', bound))).toEqual(['n-1'])
  })

  it('respects node selectors and required node affinity', async () => {
    await cluster().addNode('n-1', { labels: { disk: 'slow', size: '3' } })
    await cluster().addNode('n-2', { labels: { disk: 'fast', size: '9' } })
    const affinity = (expression: object) => ({
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [{ matchExpressions: [expression] }],
          },
        },
      },
    })
    await add('a', { nodeSelector: { disk: 'slow' } })
    await add('b', affinity({ key: 'disk', operator: 'NotIn', values: ['slow'] }))
    await add('c', affinity({ key: 'size', operator: 'Lt', values: ['5'] }))
    await add('d', affinity({ key: 'disk', operator: 'In', values: ['fast', 'fastest'] }))

    const found = await untilPods('four places', (list) => count(list, 4))
    expect(found.map(({ spec }) => spec.nodeName)).toEqual(['n-1', 'n-2', 'n-1', 'n-2'])
  })

  it('keeps a pod pending while the node of its local volume is cordoned', async () => {
    await cluster().addNode('n-1')
    await cluster().addNode('n-2', { spec: { unschedulable: true } })
    await untilKnown('n-1')
    const local = { local: { path: '/data' }, claimRef: null, ...onlyWhere('kubernetes.io/hostname', 'n-2') }
    await cluster().ok('POST', '/api/v1/persistentvolumes', aVolume('data', local))
    const resources = { requests: { storage: '1Gi' } }
    await cluster().ok('POST', PODS.replace(/pods$/, 'persistentvolumeclaims'), {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'fast', volumeName: 'data', resources },
    })
    await add('db', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] })
    await untilPending('db')

    await cluster().ok('PATCH', `${NODES}/n-2`, { spec: { unschedulable: false } })

    expect(nodesOf(await untilPods('a place', bound))).toEqual(['n-2'])
  })

  it.each([
    ['ephemeral-storage', '10Gi', '6Gi'],
    ['example.com/gpu', '3', '2'],
    ['hugepages-2Mi', '6Mi', '4Mi'],
  ])('gives a node no more pods than its %s allows, with their limits and sidecars', async (name, offered, wanted) => {
    const capacity = { cpu: '4', memory: '8Gi', pods: '110', [name]: offered }
    await cluster().addNode('n-1', { capacity })
    const asking = { ...CONTAINER, resources: { limits: { cpu: '1', [name]: wanted } } }
    await add('a', { containers: [asking] })
    await untilPods('a place', bound)
    await add('b', { initContainers: [{ ...asking, name: 'sidecar', restartPolicy: 'Always' }] })

    expect(conditionOf(await untilPending('b'), 'PodScheduled')?.message).toContain(`Insufficient ${name}`)
  })

  it('attaches no more disks than the CSINode allows, and counts a shared one once', async () => {
    const drivers = [{ name: 'disk.example.com', nodeID: 'n-1', allocatable: { count: 1 } }]
    await cluster().ok('POST', '/apis/storage.k8s.io/v1/csinodes', { metadata: { name: 'n-1' }, spec: { drivers } })
    await cluster().addNode('n-1')
    for (const name of ['one', 'two']) {
      const csi = { driver: 'disk.example.com', volumeHandle: name }
      await cluster().ok('POST', '/api/v1/persistentvolumes', aVolume(name, { csi, claimRef: null }))
      const resources = { requests: { storage: '1Gi' } }
      await cluster().ok('POST', PODS.replace(/pods$/, 'persistentvolumeclaims'), {
        metadata: { name },
        spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'fast', volumeName: name, resources },
      })
    }
    const using = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] })
    for (const name of ['a', 'b']) await add(name, using('one'))
    await untilPods('two places', (list) => count(list, 2))
    await add('c', using('two'))

    const whyPending = async () => conditionOf(await untilPending('c'), 'PodScheduled')?.message
    await expect.poll(whyPending, { timeout: 20_000 }).toContain('exceed max volume count')
  })

  it('respects preferred node affinity', async () => {
    for (const name of ['n-1', 'n-2', 'n-3']) await cluster().addNode(name)
    await untilKnown('n-3')
    const preference = {
      matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['n-3'] }],
    }
    const affinity = {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
    }
    await add('web', { affinity })

    expect(nodesOf(await untilPods('a place', bound))).toEqual(['n-3'])
  })

  it('places pods with a required anti-affinity on different nodes', async () => {
    await cluster().addNode('n-1')
    const apart = { labelSelector: { matchLabels: LABELS }, topologyKey: 'kubernetes.io/hostname' }
    const spec = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } } }
    await add('one', spec)
    await cluster().until(`${PODS}/one`, 'have a place', ({ spec }) => spec.nodeName === 'n-1')
    await add('two', spec)
    await untilPending('two')

    await cluster().addNode('n-2')

    expect(nodesOf(await untilPods('two places', bound))).toEqual(['n-1', 'n-2'])
  })

  it('uses a tainted node only for pods that tolerate the taint', async () => {
    await cluster().addNode('n-1', { spec: { taints: [{ key: 'a', value: '1', effect: 'NoSchedule' }] } })
    await add('wrong', { tolerations: [{ key: 'a', operator: 'Equal', value: '2', effect: 'NoSchedule' }] })
    await untilPending('wrong')
    await add('right', { tolerations: [{ key: 'a', operator: 'Equal', value: '1' }] })

    const found = await untilPods('a place', (list) => list.some(({ spec }) => spec.nodeName))
    expect(found.map(({ metadata, spec }) => [metadata.name, spec.nodeName])).toEqual([
      ['right', 'n-1'],
      ['wrong', undefined],
    ])
  })

  it('leaves a pod pending while the node lacks CPU or has its maximum number of pods', async () => {
    await cluster().addNode('n-1', { capacity: { cpu: '1', memory: '1Gi', pods: '2' } })
    const wanting = (cpu: string) => ({ containers: [{ ...CONTAINER, resources: { requests: { cpu } } }] })
    await add('big', wanting('800m'))
    await cluster().until(`${PODS}/big`, 'have a place', ({ spec }) => spec.nodeName === 'n-1')
    await add('too-big', wanting('300m'))
    await untilPending('too-big')
    await add('small', wanting('100m'))
    await cluster().until(`${PODS}/small`, 'have a place', ({ spec }) => spec.nodeName === 'n-1')
    await add('third')
    await untilPending('third')

    await cluster().ok('DELETE', `${PODS}/big`, { gracePeriodSeconds: 0 })
    const left = await untilPods('room for one more', (list) => list.filter(({ spec }) => spec.nodeName).length === 2)
    expect(namesOf(left)).toEqual(['small', 'third', 'too-big'])
  })
})

import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { attemptAnnotation, clearMarksChange, MARK_KEYS } from '../../../src/core/marks/marks.ts'
import type { AttemptMark } from '../../../src/core/model/marks.ts'
import { NO_MARKS } from '../../../src/core/model/marks.ts'
import {
  EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE,
  type NodeChange,
  type NodeRecord,
} from '../../../src/core/model/node.ts'
import type { KubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { addNode, addSettledNode, Bed, NODES, patchNow, patient, portError } from '../../support/kubernetes/bed.ts'
import { nodeRecords, realFiles, realObjects } from '../../support/kubernetes/real-objects.ts'
import { loseAnswer, pass, pretend } from '../../support/proxy.ts'

let bed: Bed
let cluster: KubernetesCluster

beforeAll(async () => {
  bed = await Bed.start()
  cluster = (await bed.open()).cluster
})

beforeEach(async () => {
  await bed.clean()
})

afterAll(async () => {
  await bed?.stop()
})

const SCALE_DOWN = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'

const ATTEMPT: AttemptMark = {
  rollout: 'server/default/cluster-rollout/prod/first',
  run: 'first',
  token: 'batch-1',
  at: '2026-01-02T03:04:05Z',
  bootId: 'boot-of-w-1',
  uid: 'u',
  added: { labels: { [EXCLUDE]: null }, annotations: { [SCALE_DOWN]: null } },
}

const CORDON: NodeChange = {
  unschedulable: true,
  annotations: {
    [MARK_KEYS.bootId]: 'boot-of-w-1',
    [MARK_KEYS.attempt]: attemptAnnotation(ATTEMPT),
    [SCALE_DOWN]: 'true',
  },
  labels: { [EXCLUDE]: '' },
}

describe('reading nodes', () => {
  it('returns all nodes or a single node, without a boot id that two nodes share', async () => {
    await addNode(bed.admin, 'w-1')
    await addNode(bed.admin, 'w-2', 'same')
    await addNode(bed.admin, 'w-3', 'same')

    const nodes = await cluster.nodes(patient())

    expect(nodes).toMatchObject([
      { name: 'w-1', ready: 'ready', bootId: 'boot-of-w-1', marks: NO_MARKS, unschedulable: false },
      { name: 'w-2', bootId: null },
      { name: 'w-3', bootId: null },
    ])
    expect(await cluster.node('w-2', patient())).toMatchObject({ uid: nodes[1]?.uid, bootId: null })
    expect(await cluster.node('w-4', patient())).toBeNull()
  })

  it('ignores a shared boot id even if only one of its nodes was read', async () => {
    await addNode(bed.admin, 'w-1', 'same')
    await addNode(bed.admin, 'w-2', 'same')
    const fresh = await bed.open()

    expect(await fresh.cluster.node('w-1', patient())).toMatchObject({ bootId: null })
  })

  it('reads a long node list in pages of 500', async () => {
    const names = Array.from({ length: 501 }, (_, index) => `n-${String(index).padStart(3, '0')}`)
    await Promise.all(names.map((name) => bed.admin.ok('POST', NODES, { metadata: { name } })))

    const nodes = await cluster.nodes(patient())

    expect(nodes.map(({ name }) => name)).toEqual(names)
    const lists = bed.proxy.requests.filter(({ path }) => path.startsWith(`${NODES}?`))
    expect(lists.map(({ path }) => new URL(path, bed.proxy.url).searchParams.get('limit'))).toEqual(['500', '500'])
  })

  it('starts the list again if the API server reports the next page as expired', async () => {
    const names = Array.from({ length: 501 }, (_, index) => `n-${String(index).padStart(3, '0')}`)
    await Promise.all(names.map((name) => bed.admin.ok('POST', NODES, { metadata: { name } })))
    const forgotten = bed.proxy.on({ path: /continue=/ }, expiredPage(), { times: 1 })

    expect(await cluster.nodes(patient())).toHaveLength(501)
    expect(forgotten.hits).toHaveLength(1)
  })

  it.each(realFiles('node'))('reads nodes of real clusters from the API server: %s', async (file) => {
    // The controller manager would mark these nodes as not Ready, because they have no kubelet.
    const { controllerManager } = bed.controlPlane
    controllerManager.pause()
    onTestFinished(() => controllerManager.resume())
    for (const { metadata, spec, status } of realObjects(file)) {
      const { name, labels, annotations } = metadata
      await bed.admin.ok('POST', NODES, { metadata: { name, labels, annotations }, spec })
      await bed.admin.ok('PATCH', `${NODES}/${name}/status`, { status })
    }

    const nodes = await cluster.nodes(patient())

    const facts = ({ name, providerId, bootId, ready, controlPlane, ephemeralStorageKiB }: NodeRecord) =>
      [name, providerId, bootId, ready, controlPlane, ephemeralStorageKiB].join(' ')
    expect(nodes.map(facts)).toEqual(nodeRecords(realObjects(file)).map(facts).sort())
  })

  it('CKS-00 uses the UID of the namespace kube-system as the cluster identity', async () => {
    const { metadata } = await bed.admin.ok('GET', '/api/v1/namespaces/kube-system')

    expect(await cluster.identity(patient())).toBe(metadata.uid)
  })
})

describe('patching a node', () => {
  it('CKS-15 cordons and annotates it in one merge patch with the resourceVersion, then reads it again', async () => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')
    const start = await bed.controlPlane.audit.mark()

    const node = await cluster.patchNode('w-1', metadata.resourceVersion ?? '', CORDON, patient())

    expect(node).toMatchObject({
      unschedulable: true,
      labels: { [EXCLUDE]: '' },
      marks: { ...NO_MARKS, bootId: 'boot-of-w-1', attempt: ATTEMPT },
    })
    await bed.controlPlane.audit.settled()
    expect(await bed.controlPlane.audit.writes(start, 'noderoll')).toMatchObject([
      {
        verb: 'patch',
        resource: 'nodes',
        requestBody: { metadata: { resourceVersion: metadata.resourceVersion } },
      },
    ])
    expect(bed.proxy.requests.slice(0, 2)).toMatchObject([
      { method: 'PATCH', path: `${NODES}/w-1` },
      { method: 'GET', path: `${NODES}/w-1` },
    ])
  })

  it('B34 sends the content type of a merge patch', async () => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')

    await cluster.patchNode('w-1', metadata.resourceVersion ?? '', { unschedulable: true }, patient())

    const patches = bed.proxy.requests.filter(({ method }) => method === 'PATCH')
    expect(patches.map(({ headers }) => headers['content-type'])).toEqual(['application/merge-patch+json'])
  })

  it('K1 uncordons the node and restores its original labels and annotations', async () => {
    const before = await addSettledNode(bed.admin, 'w-1')
    const marked = await patchNow(cluster, 'w-1', CORDON)

    await patchNow(cluster, 'w-1', clearMarksChange(marked))

    const after = await bed.admin.ok('GET', `${NODES}/w-1`)
    expect(after.spec).not.toHaveProperty('unschedulable')
    expect(after.metadata.labels).toEqual(before.metadata.labels)
    expect(after.metadata.annotations).toEqual(before.metadata.annotations)
  })

  it('fails with a conflict, and changes nothing, if another client changed the node', async () => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')
    await bed.admin.ok('PATCH', `${NODES}/w-1`, { metadata: { labels: { zone: 'c' } } })

    const patched = cluster.patchNode('w-1', metadata.resourceVersion ?? '', CORDON, patient())

    await expect(patched).rejects.toEqual(portError('conflict', /^could not patch node w-1: .*modified/))
    expect(await bed.admin.ok('GET', `${NODES}/w-1`)).not.toHaveProperty('spec.unschedulable')
  })

  it.each<[string, NodeChange]>([
    ['a cordon', CORDON],
    ['CORDON-06 an uncordon', { unschedulable: false }],
  ])('CKS-15 %s fails if the node does not exist, and creates no node', async (_, change) => {
    const patched = cluster.patchNode('w-9', '1', change, patient())

    await expect(patched).rejects.toEqual(portError('notFound', /nodes "w-9" not found \(404\)/))
    expect((await bed.admin.call('GET', `${NODES}/w-9`)).status).toBe(404)
  })

  it.each([
    ['that of plain JSON', 'application/json'],
    ['that of a JSON Patch', 'application/json-patch+json'],
  ])('B34 is refused, and changes nothing, if a proxy replaces the content type with %s', async (_, contentType) => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')
    bed.proxy.on({ method: 'PATCH' }, pass({ headers: { 'content-type': contentType } }))

    const patched = cluster.patchNode('w-1', metadata.resourceVersion ?? '', CORDON, patient())

    await expect(patched).rejects.toEqual(portError('refused'))
    expect(await bed.admin.ok('GET', `${NODES}/w-1`)).not.toHaveProperty('spec.unschedulable')
  })

  it('B34 reports a conflict if the response is 200 but the patch was not stored', async () => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')
    bed.proxy.on({ method: 'PATCH' }, pretend())

    const patched = cluster.patchNode('w-1', metadata.resourceVersion ?? '', CORDON, patient())

    await expect(patched).rejects.toEqual(
      portError(
        'conflict',
        /accepted the patch, but did not store spec\.unschedulable, node\.kubernetes\.io\/exclude\S+, noderoll\.io/,
      ),
    )
  })

  it('B34 reports a conflict if the next read shows the change but the patch response does not', async () => {
    const node = await addSettledNode(bed.admin, 'w-1')
    const asked = { ...node, spec: { unschedulable: true } }
    bed.proxy.on({ method: 'PATCH' }, pretend())
    bed.proxy.on({ method: 'GET', path: `${NODES}/w-1` }, pass({ change: () => ({ body: JSON.stringify(asked) }) }), {
      times: 1,
    })

    const patched = cluster.patchNode('w-1', node.metadata.resourceVersion ?? '', { unschedulable: true }, patient())

    await expect(patched).rejects.toEqual(portError('conflict', /did not store spec\.unschedulable/))
  })

  it('sends the patch only once, and reports the API server as unreachable, if the response is lost', async () => {
    const { metadata } = await addSettledNode(bed.admin, 'w-1')
    const lost = bed.proxy.on({ method: 'PATCH' }, loseAnswer())

    const patched = cluster.patchNode('w-1', metadata.resourceVersion ?? '', CORDON, patient())

    await expect(patched).rejects.toEqual(portError('unreachable'))
    expect(lost.hits).toHaveLength(1)
    expect(await cluster.node('w-1', patient())).toMatchObject({ unschedulable: true })
  })
})

it('records an event for a node, and does not fail if the API server is unreachable', async () => {
  await addSettledNode(bed.admin, 'w-1')
  const [node] = await cluster.nodes(patient())
  if (node === undefined) throw new Error('no node')

  await cluster.nodeEvent(node, 'Warning', 'RootFsNotGrown', 'x'.repeat(2_000))

  const events = await bed.admin.list('/api/v1/namespaces/default/events')
  expect(events.filter(({ reason }) => reason === 'RootFsNotGrown')).toMatchObject([
    { involvedObject: { kind: 'Node', name: 'w-1', uid: node.uid }, source: { component: 'noderoll' } },
  ])
  await bed.proxy.down()
  await expect(cluster.nodeEvent(node, 'Normal', 'Rolled', 'done')).resolves.toBeUndefined()
})

function expiredPage() {
  return pass({
    change: () => ({
      status: 410,
      body: JSON.stringify({ kind: 'Status', code: 410, reason: 'Expired', message: 'too old' }),
    }),
  })
}

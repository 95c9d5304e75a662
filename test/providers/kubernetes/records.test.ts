import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { nextSign } from '../../../src/core/cluster/lock.ts'
import { type ClusterRecord, EMPTY_RECORD } from '../../../src/core/model/record.ts'
import type { LeaseRecord, Records } from '../../../src/ports/records.ts'
import { kubernetesRecords } from '../../../src/providers/kubernetes/records/records.ts'
import { Bed, patient, portError } from '../../support/kubernetes/bed.ts'
import { deleteRecords } from '../../support/kubernetes/clean.ts'
import { pretend } from '../../support/proxy.ts'
import { waitUntil } from '../../support/wait.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
const HOLDER = `temporal.example.org:7233/default/cluster-rollout/${'prod-'.repeat(60)}/0198c5a2`

const RECORD: ClusterRecord = {
  cluster: 'prod-eu',
  identity: 'b8e5f6c1-0b6e-4a64-9c8c-0d3a3c0a7a10',
  state: 'Updating',
  rollout: HOLDER,
  pools: {
    worker: {
      type: 'worker',
      select: { kind: 'labels', labels: { pool: 'blue' } },
      settings: { offerings: ['L', 'M'], rootDiskGiB: 100, affinityGroups: [] },
    },
    control: {
      type: 'control',
      select: { kind: 'controlPlaneRole' },
      settings: { offerings: null, rootDiskGiB: null, affinityGroups: null },
    },
    etcd: {
      type: 'etcd',
      select: { kind: 'machines', names: ['e1', 'e2', 'e3'] },
      settings: { offerings: ['S'], rootDiskGiB: null, affinityGroups: ['spread'] },
    },
  },
  poolOrder: ['etcd', 'control', 'worker'],
  capacity: { machines: 9, cpu: 52, memoryMiB: 212_992 },
  lastError: 'drain of w-2 blocked: budget shop/web needs 2 healthy, has 2',
  lastErrorKind: 'failure',
  before: { rollout: HOLDER, state: 'Running', pools: {}, poolOrder: [], lastError: null },
  lastForced: { at: '2026-01-01T00:00:00.000Z', pod: 'shop/web-1', node: 'w-2' },
  nodeSeconds: { worker: 93.5 },
}

let bed: Bed
let records: Records

beforeAll(async () => {
  bed = await Bed.start()
  records = (await bed.open()).records
})

beforeEach(async () => {
  await bed.clean()
})

afterAll(async () => {
  await bed?.stop()
})

describe('with the objects of deploy/records.yaml and the permissions of deploy/rbac.yaml', () => {
  const taken = { holder: HOLDER, since: '2026-01-02T03:04:05.678Z' }

  it('noderoll reads an empty record and a free Lease, and can write both', async () => {
    const record = await records.read(patient())
    const lease = await records.lease(patient())
    expect([record.value, lease.value]).toEqual([EMPTY_RECORD, { holder: null, since: null }])

    await records.write(RECORD, record.version, patient())
    await records.writeLease(taken, lease.version, patient())

    expect((await records.read(patient())).value).toEqual(RECORD)
    expect((await records.lease(patient())).value).toEqual(taken)
  })

  it('CKS-23 exactly one of five rollouts creates a missing Lease, and noderoll can create no other Lease', async () => {
    await deleteRecords(bed.admin)
    const noderoll = bed.controlPlane.apiOf('noderoll')
    onTestFinished(() => noderoll.close())
    const other = { metadata: { name: 'other' } }

    const tried = await Promise.allSettled(
      ['a', 'b', 'c', 'd', 'e'].map((holder) => records.writeLease({ ...taken, holder }, null, patient())),
    )

    const winners = tried.flatMap((one) => (one.status === 'fulfilled' ? [one.value.value.holder] : []))
    const reasons = tried.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
    expect(winners).toEqual([(await records.lease(patient())).value.holder])
    expect(reasons).toEqual(reasons.map(() => portError('conflict')))
    expect((await noderoll.call('POST', LEASE.replace('/noderoll', ''), other)).status).toBe(403)
    expect((await noderoll.call('PUT', LEASE.replace('/noderoll', '/other'), other)).status).toBe(403)
  })

  it('noderoll reports a missing ConfigMap, and which file creates it', async () => {
    await deleteRecords(bed.admin)

    await expect(records.write(RECORD, null, patient())).rejects.toEqual(
      portError(
        'refused',
        /^could not write the ConfigMap kube-system\/noderoll: the object does not exist.*records\.yaml/,
      ),
    )
  })
})

/** Deletes noderoll's ConfigMap and Lease. Adds the RBAC rules that noderoll needs to create them again. */
async function withoutRecords(): Promise<void> {
  const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system'
  const metadata = { name: 'noderoll-create' }
  const rules = [
    { apiGroups: [''], resources: ['configmaps'], verbs: ['create'] },
    { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create'] },
  ]
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: metadata.name }
  const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'noderoll' }]
  await bed.admin.call('POST', `${rbac}/roles`, { metadata, rules })
  await bed.admin.call('POST', `${rbac}/rolebindings`, { metadata, roleRef, subjects })
  const noderoll = bed.controlPlane.apiOf('noderoll')
  const tried = `${CONFIG_MAP.replace('/noderoll', '')}?dryRun=All`
  await waitUntil(async () => (await noderoll.call('POST', tried, { metadata: { name: 'tried' } })).status === 201, {
    for: 'the right to create',
  })
  noderoll.close()
  await deleteRecords(bed.admin)
}

describe('the ConfigMap with the cluster record', () => {
  beforeEach(withoutRecords)

  it('is read as an empty record if it does not exist', async () => {
    expect(await records.read(patient())).toEqual({ value: EMPTY_RECORD, version: null })
  })

  it.each([
    ['with all fields', RECORD],
    ['without any field', EMPTY_RECORD],
  ])('returns the record that was written: %s', async (_, record) => {
    const written = await records.write(record, null, patient())

    expect(written.value).toEqual(record)
    expect(await records.read(patient())).toEqual(written)
  })

  it('stores each field under its own key, so that other programs can read it', async () => {
    await records.write(RECORD, null, patient())

    const { data, metadata } = await bed.admin.ok('GET', CONFIG_MAP)
    expect(metadata.labels).toEqual({ 'app.kubernetes.io/managed-by': 'noderoll' })
    expect(data).toMatchObject({ version: '2', cluster: 'prod-eu', state: 'Updating', rollout: HOLDER })
    expect(JSON.parse(data.pools)).toEqual(RECORD.pools)
    expect(JSON.parse(data.before)).toEqual(RECORD.before)
  })

  it('CKS-07 reports a conflict to the second of two writers, and keeps the first write', async () => {
    const first = await records.write(EMPTY_RECORD, null, patient())
    await records.write({ ...EMPTY_RECORD, state: 'Updating' }, first.version, patient())

    const late = records.write({ ...EMPTY_RECORD, state: 'Alert' }, first.version, patient())

    await expect(late).rejects.toEqual(portError('conflict', /ConfigMap kube-system\/noderoll: .*has been modified/))
    expect((await records.read(patient())).value.state).toBe('Updating')
  })

  it('CKS-07 reports a conflict to one of two clients that create it at the same time', async () => {
    const states = ['Running', 'Alert'] as const
    const both = await Promise.allSettled(
      states.map((state) => records.write({ ...EMPTY_RECORD, state }, null, patient())),
    )

    expect(both.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
    expect(both.find(({ status }) => status === 'rejected')).toMatchObject({ reason: portError('conflict') })
  })

  it('reports a conflict on a write if it was deleted in the meantime', async () => {
    const { version } = await records.write(RECORD, null, patient())
    await bed.admin.ok('DELETE', CONFIG_MAP)

    await expect(records.write(EMPTY_RECORD, version, patient())).rejects.toEqual(portError('conflict'))
  })

  it('CKS-21 is not written again if the record is unchanged', async () => {
    const { version } = await records.write(RECORD, null, patient())
    const { worker, control, etcd } = RECORD.pools
    const start = await bed.controlPlane.audit.mark()

    const again = { ...RECORD, pools: { etcd, control, worker } } as ClusterRecord
    expect(await records.write(again, version, patient())).toMatchObject({ version })

    await bed.controlPlane.audit.settled()
    expect(await bed.controlPlane.audit.writes(start, 'noderoll')).toEqual([])
  })

  it('keeps the labels, annotations and data of other clients when noderoll writes it', async () => {
    const { version } = await records.write(RECORD, null, patient())
    await bed.admin.ok('PATCH', CONFIG_MAP, {
      metadata: { labels: { team: 'blue' }, annotations: { note: 'hands off' } },
      data: { remark: 'written by an administrator' },
    })
    await expect(records.write(EMPTY_RECORD, version, patient())).rejects.toEqual(portError('conflict'))

    await records.write(EMPTY_RECORD, (await records.read(patient())).version, patient())

    const { data, metadata } = await bed.admin.ok('GET', CONFIG_MAP)
    expect(metadata).toMatchObject({ labels: { team: 'blue' }, annotations: { note: 'hands off' } })
    expect(data).toEqual({
      version: '2',
      pools: '{}',
      poolOrder: '[]',
      remark: 'written by an administrator',
    })
  })

  it('reports a conflict if the response is 200 but the write was not stored', async () => {
    const { version } = await records.write(EMPTY_RECORD, null, patient())
    bed.proxy.on({ method: 'PUT' }, pretend())

    await expect(records.write(RECORD, version, patient())).rejects.toEqual(
      portError('conflict', /accepted the change, but did not store it/),
    )
  })

  it.each([
    ['from a newer version', { version: '3' }, /has version "3", but this noderoll reads only versions up to "2"/],
    ['without a version', { hello: 'world' }, /has no version/],
    ['with invalid JSON', { version: '1', pools: '{' }, /an invalid value at pools: is not valid JSON/],
    ['with an unknown state', { version: '1', state: 'Fine' }, /an invalid value at state/],
    [
      'with an unknown pool type',
      { version: '1', pools: '{"w":{"type":"gpu"}}' },
      /an invalid value at pools\.w\.type/,
    ],
  ])('is refused on a read if it is %s', async (_, data, message) => {
    await bed.admin.ok('POST', CONFIG_MAP.replace('/noderoll', ''), { metadata: { name: 'noderoll' }, data })

    await expect(records.read(patient())).rejects.toEqual(portError('refused', message))
  })

  it('reports which namespace does not exist', async () => {
    const { api } = await bed.open()

    const written = kubernetesRecords(api, 'nowhere').write(RECORD, null, patient())

    await expect(written).rejects.toEqual(portError('refused', /nowhere/))
  })
})

describe('the Lease for the cluster lock', () => {
  beforeEach(withoutRecords)

  const taken = { holder: HOLDER, since: '2026-01-02T03:04:05.678Z' }

  it('is free if it does not exist', async () => {
    expect(await records.lease(patient())).toEqual({ value: { holder: null, since: null }, version: null })
  })

  it('can be created as taken, released and taken again', async () => {
    const created = await records.writeLease(taken, null, patient())
    expect(created.value).toEqual(taken)
    expect(await records.lease(patient())).toEqual(created)

    const free = await records.writeLease({ holder: null, since: null }, created.version, patient())
    expect(await records.lease(patient())).toEqual({ ...free, value: { holder: null, since: null } })

    await records.writeLease(taken, free.version, patient())
    expect((await records.lease(patient())).value).toEqual(taken)
    expect((await bed.admin.ok('GET', LEASE)).spec).toEqual({
      holderIdentity: HOLDER,
      acquireTime: '2026-01-02T03:04:05.678000Z',
    })
  })

  it('CKS-23 is taken by exactly one of twenty rollouts that try at the same time', async () => {
    const free = await records.writeLease({ holder: null, since: null }, null, patient())
    const holders = Array.from({ length: 20 }, (_, index) => `rollout-${index}`)
    const tried = await Promise.allSettled(
      holders.map((holder) => records.writeLease({ ...taken, holder }, free.version, patient())),
    )

    const winners = tried.flatMap((one) => (one.status === 'fulfilled' ? [one.value.value.holder] : []))
    expect(winners).toHaveLength(1)
    expect((await records.lease(patient())).value.holder).toBe(winners[0])
    const reasons = tried.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
    expect(reasons).toEqual(reasons.map(() => portError('conflict')))
  })

  it('reports a conflict if the response is 200 but the write was not stored', async () => {
    const { version } = await records.writeLease({ holder: null, since: null }, null, patient())
    bed.proxy.on({ method: 'PUT' }, pretend())

    await expect(records.writeLease(taken, version, patient())).rejects.toEqual(portError('conflict'))
  })

  it('is not written again if nothing has changed', async () => {
    const { version } = await records.writeLease(taken, null, patient())

    expect(await records.writeLease(taken, version, patient())).toEqual({ value: taken, version })
    expect(bed.proxy.requests.filter(({ method }) => method === 'PUT')).toMatchObject([{ status: 201 }])
  })
})

describe('signs of life in the Lease, with the permissions of deploy/rbac.yaml', () => {
  const at = '2026-01-01T00:00:00.000Z'
  const owner = { user: 'ci', computer: 'runner-1', change: 'patch 6 nodes' }
  const takeovers = [{ ...owner, from: 'earlier', at }]
  const signed = { holder: HOLDER, since: at, signOfLife: nextSign(owner, at), takeovers }
  const read = async () => (await records.lease(patient())).value
  const write = async (lease: LeaseRecord) =>
    records.writeLease(lease, (await records.lease(patient())).version, patient())

  it('removes the sign with its holder, and keeps the takeovers', async () => {
    await write(signed)
    expect(await read()).toEqual(signed)
    await write({ holder: null, since: null })
    expect(await read()).toEqual({ holder: null, since: null, takeovers })
  })

  it('makes foreign names short and printable', async () => {
    await write({
      ...signed,
      signOfLife: nextSign({ ...owner, user: '\u001b[2J\nroot', change: `x${'🙂'.repeat(999)}` }, at),
    })
    const { signOfLife } = await read()
    expect(signOfLife?.user).toBe('\\u001b[2J root')
    expect(signOfLife?.change).toHaveLength(200)
  })

  it.each([
    ['an older release has taken the Lease', { holderIdentity: 'older' }, {}],
    ['its time is missing', { renewTime: undefined }, {}],
    ['its annotation is damaged', {}, { 'noderoll.io/owner': '{' }],
  ])('CKS-23 ignores the sign if %s', async (_, spec, annotations) => {
    await write(signed)
    const { body } = await bed.admin.call('GET', LEASE)
    Object.assign(body.metadata.annotations, annotations)
    await bed.admin.ok('PUT', LEASE, { ...body, spec: { ...body.spec, ...spec } })
    expect(await read()).not.toHaveProperty('signOfLife')
  })
})

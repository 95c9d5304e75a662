import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { answer } from '../support/proxy.ts'
import { DrainBed } from '../support/rollout/drain-bed.ts'

const ATTACHMENTS = '/apis/storage.k8s.io/v1/volumeattachments'
const CLAIMS = '/api/v1/namespaces/default/persistentvolumeclaims'
const DAEMON_SETS = '/apis/apps/v1/namespaces/default/daemonsets'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

async function attach(name: string, volume: string, nodeName = 'w-1'): Promise<void> {
  await bed.parts.admin.ok('POST', ATTACHMENTS, {
    metadata: { name },
    spec: { attacher: 'csi.example.com', nodeName, source: { persistentVolumeName: volume } },
  })
}

async function detach(name: string): Promise<void> {
  await bed.parts.admin.ok('DELETE', `${ATTACHMENTS}/${name}`)
}

async function claim(name: string, volumeName: string): Promise<void> {
  await bed.parts.admin.ok('POST', CLAIMS, {
    metadata: { name },
    spec: {
      volumeName,
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Gi' } },
      storageClassName: '',
    },
  })
}

/** Adds a pod of a DaemonSet. The test creates this pod itself, because the controller manager is paused. */
async function addAgent(claims: readonly string[]): Promise<void> {
  const { controllerManager } = bed.parts.controlPlane
  controllerManager.pause()
  onTestFinished(() => controllerManager.resume())
  const labels = { app: 'agent' }
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } }
  const { metadata } = await bed.parts.admin.ok('POST', DAEMON_SETS, {
    metadata: { name: 'agent' },
    spec: { selector: { matchLabels: labels }, template },
  })
  const owner = {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    name: 'agent',
    uid: metadata.uid,
    controller: true,
  }
  await bed.addPod('agent-1', { claims, owner })
}

describe('a drain of a node with attached volumes', () => {
  it('CKS-16 ends when all volumes of evicted pods are detached, and names these volumes until then', async () => {
    await bed.addPod('db')
    await attach('csi-1', 'pv-1')
    await attach('csi-2', 'pv-2')
    await attach('csi-elsewhere', 'pv-3', 'w-2')
    const drain = bed.start()

    const both = await drain.untilWaitsFor(/attached/)
    await detach('csi-1')
    await detach('csi-2')
    await drain.end

    expect(both).toEqual([
      'volume pv-1 is still attached (VolumeAttachment csi-1)',
      'volume pv-2 is still attached (VolumeAttachment csi-2)',
    ])
    expect(await bed.evictions(201)).toEqual(['db'])
  })

  it('CKS-16 does not wait for the volumes of DaemonSet pods and skipped pods', async () => {
    await claim('data-of-agent', 'pv-agent')
    await claim('data-of-kept', 'pv-kept')
    await addAgent(['data-of-agent'])
    await bed.addPod('kept', { claims: ['data-of-kept'] })
    await attach('csi-agent', 'pv-agent')
    await attach('csi-kept', 'pv-kept')
    await attach('csi-gone', 'pv-gone')
    const skip = [{ namespace: null, matchLabels: { app: 'kept' }, matchExpressions: [] }]
    const drain = bed.start({ policy: { skip } })

    const waits = await drain.untilWaitsFor(/attached/)
    await detach('csi-gone')
    await drain.end

    expect(waits).toEqual(['volume pv-gone is still attached (VolumeAttachment csi-gone)'])
    expect(await bed.evictions()).toEqual([])
  })

  it('CKS-16 fails at its deadline if a volume is still attached', async () => {
    await attach('csi-1', 'pv-1')

    await expect(bed.drain({ limitSeconds: 2 })).rejects.toMatchObject({
      type: 'DrainBlocked',
      message:
        'could not drain w-1: after 2 s (drain.timeout or batchTimeout), ' +
        'volume pv-1 is still attached (VolumeAttachment csi-1)',
    })
  })

  it('CKS-16 does not read VolumeAttachments if drain.volumes is ignore', async () => {
    await attach('csi-1', 'pv-1')

    await bed.drain({ policy: { volumes: 'ignore' } })

    expect(await bed.requests({ resource: 'volumeattachments' })).toEqual([])
  })

  const FORBIDDEN = {
    kind: 'Status',
    code: 403,
    reason: 'Forbidden',
    message: 'volumeattachments.storage.k8s.io is forbidden: User "x" cannot list resource "volumeattachments"',
  }
  const NO_API = {
    kind: 'Status',
    code: 404,
    reason: 'NotFound',
    message: 'the server could not find the requested resource',
  }

  it.each([
    ['noderoll has no permission to read VolumeAttachments', 403, FORBIDDEN],
    ['the API server returns 404 for VolumeAttachments', 404, NO_API],
  ])('CKS-16 fails before the first eviction if %s, and names the missing permission', async (_, code, status) => {
    await bed.addPod('db')
    bed.parts.proxy.on({ path: /volumeattachments/ }, answer(code, status))

    await expect(bed.drain()).rejects.toMatchObject({
      type: 'NotAllowed',
      nonRetryable: true,
      message: expect.stringContaining(
        'needs the permission to list and watch volumeattachments.storage.k8s.io (deploy/rbac.yaml). Grant this permission, or set drain.volumes to "ignore"',
      ),
    })
    expect(await bed.evictions()).toEqual([])
  })

  it('CKS-16 polls VolumeAttachments if it has no permission to watch them', async () => {
    await attach('csi-1', 'pv-1')
    bed.parts.proxy.on({ path: /volumeattachments.*watch=true/ }, answer(403, FORBIDDEN))
    const drain = bed.start()
    await drain.untilWaitsFor(/pv-1/)

    await detach('csi-1')

    expect(await drain.end).toMatchObject({ evicted: 0 })
  })
})

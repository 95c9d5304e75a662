import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ControlPlane as Plane } from '../../../src/ports/etcd.ts'
import { openEtcdApiServer } from '../../../src/providers/etcd/control-planes.ts'
import { deadline } from '../../support/deadline.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { type ControlPlane, startControlPlane } from '../../support/kubernetes/control-plane.ts'
import { clusterWith } from '../../support/kubernetes/static-pods.ts'
import { freePort } from '../../support/run/ports.ts'
import { waitUntil } from '../../support/wait.ts'

const QUIET = deadline()

let kube: ControlPlane
let plane: Plane

beforeAll(async () => {
  kube = await startControlPlane({ controllerManager: false, scheduler: false })
  const apiServerCaFile = join(kube.access.folder, 'ca.crt')
  await writeFile(apiServerCaFile, kube.access.ca)
  const unusedUrl = `https://127.0.0.1:${await freePort()}`
  plane = openEtcdApiServer(
    { options: { apiServers: [`cp1=${kube.url}`, `cp2=${unusedUrl}`], apiServerCaFile, localMembers: true } },
    clusterWith(),
  )
}, 60_000)
afterAll(() => kube.stop())

describe('the etcd-api-server provider', () => {
  it('CKS-13 reports a member as healthy if its API server does, and as unknown if that server does not respond', async () => {
    expect(await plane.members(QUIET)).toMatchObject({
      kind: 'members',
      members: [
        { name: 'cp1', health: 'healthy', caughtUp: true, learner: false },
        { name: 'cp2', health: 'unknown', caughtUp: false },
      ],
    })
    expect(await plane.handOverFrom('cp1', QUIET)).toMatchObject({ kind: 'cannot' })
  })

  it('CKS-18 reports an API server as ready if it responds, and as unknown if it is silent or not configured', async () => {
    expect(await plane.apiServer('cp1', QUIET)).toEqual({ kind: 'ok' })
    expect(await plane.apiServer('cp2', QUIET)).toMatchObject({ kind: 'unknown' })
    expect(await plane.apiServer('cp3', QUIET)).toEqual({
      kind: 'unknown',
      why: 'the address of the API server on cp3 is missing in etcd.apiServers',
    })
  })

  it('CKS-18 reports an API server with an untrusted certificate as unknown, even if NODE_TLS_REJECT_UNAUTHORIZED is 0', async () => {
    const apiServerCaFile = join(kube.access.folder, 'stranger.crt')
    await writeFile(apiServerCaFile, (await selfSigned('stranger')).cert)
    const trusting = openEtcdApiServer({ options: { apiServers: [`cp1=${kube.url}`], apiServerCaFile } }, clusterWith())
    process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'

    try {
      expect(await trusting.apiServer('cp1', QUIET)).toMatchObject({
        kind: 'unknown',
        why: expect.stringMatching(/certificate/),
      })
    } finally {
      delete process.env.NODE_TLS_REJECT_UNAUTHORIZED
    }
  })

  it('CKS-13 does not report a member as healthy while the member hangs', async () => {
    const [member] = kube.etcd
    member?.pause()
    try {
      const view = await waitUntil(
        async () => {
          const now = await plane.members(QUIET)
          return now.kind === 'members' && now.members[0]?.health !== 'healthy' && now
        },
        { for: 'the API server to notice' },
      )

      expect(view.members[0]).toMatchObject({ name: 'cp1', caughtUp: false })
      expect(await plane.apiServer('cp1', QUIET)).not.toEqual({ kind: 'ok' })
    } finally {
      member?.resume()
    }
  })
})

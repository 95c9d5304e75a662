import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { portErrorKind } from '../../../src/ports/errors.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { deadline } from '../../support/deadline.ts'
import { addNode, addPod, Bed, NODES, patchNow, patient, portError } from '../../support/kubernetes/bed.ts'
import { json, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'
import { permitted } from '../../support/permitted.ts'
import { answer, blackHole, FaultProxy, refuse, type Verdict } from '../../support/proxy.ts'
import { waitUntil } from '../../support/wait.ts'

let bed: Bed

beforeAll(async () => {
  bed = await Bed.start()
})

beforeEach(async () => {
  bed.controlPlane.apiServer.resume()
  await bed.clean()
  await addNode(bed.admin, 'w-1')
})

afterAll(async () => {
  await bed?.stop()
})

/** Opens a client with two URLs of the same API server: first the URL of the proxy, then the direct URL. */
async function withSpare() {
  return (await bed.open({ proxy: bed.proxy, endpoints: [bed.controlPlane.url] })).cluster
}

describe('B35 a single API server', () => {
  it('that hangs: every request fails at its time limit, and requests succeed after it recovers', async () => {
    const { cluster } = await bed.open({})
    // Open some connections first, so that the test covers requests on open connections and on new ones.
    await Promise.all([cluster.nodes(patient()), cluster.nodes(patient())])
    bed.controlPlane.apiServer.pause()

    const all = await Promise.allSettled([
      cluster.nodes(patient()),
      cluster.podsOn('w-1', patient()),
      cluster.patchNode('w-1', '1', { unschedulable: true }, patient()),
    ])
    const unreachable = { reason: portError('unreachable', /^could not .*: no (answer|connection) /) }
    expect(all).toMatchObject([unreachable, unreachable, unreachable])

    bed.controlPlane.apiServer.resume()
    expect(await cluster.nodes(patient())).toHaveLength(1)
  })

  it('that refuses connections: a request fails with that reason, and requests succeed after it recovers', async () => {
    const { cluster } = await bed.open()
    await bed.proxy.down()

    await expect(cluster.nodes(patient())).rejects.toEqual(portError('unreachable', /connection refused/))

    await bed.proxy.up()
    expect(await cluster.nodes(patient())).toHaveLength(1)
  })

  it('that never responds: the error names the time limit', async () => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: NODES }, blackHole())

    const listed = cluster.nodes(patient())

    await expect(listed).rejects.toEqual(
      portError('unreachable', /^could not list the nodes: https:\S+: no answer within 10 s$/),
    )
  })

  it('that breaks the connection: the request fails as unreachable', async () => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: NODES }, refuse(), { times: 1 })

    await expect(cluster.nodes(patient())).rejects.toEqual(portError('unreachable', /connection/))
  })

  it('that never responds: an aborted request ends with the caller’s abort reason', async () => {
    const { cluster } = await bed.open()
    const hole = bed.proxy.on({ path: NODES }, blackHole())
    const caller = new AbortController()
    const reason = new Error('cancelled')
    const listed = cluster.nodes(deadline(caller.signal))
    await hole.hit

    caller.abort(reason)

    await expect(listed).rejects.toBe(reason)
    await expect(cluster.nodes(deadline(caller.signal))).rejects.toBe(reason)
  })
})

describe('B35 several API servers', () => {
  it('reads and writes go to the next server if the first one refuses connections', async () => {
    const cluster = await withSpare()
    await bed.proxy.down()

    await cluster.nodes(patient())
    await patchNow(cluster, 'w-1', { unschedulable: true })

    expect(await bed.admin.ok('GET', `${NODES}/w-1`)).toMatchObject({ spec: { unschedulable: true } })
  })

  it('the next request goes to the server that responded last', async () => {
    const cluster = await withSpare()
    await bed.proxy.down()
    await cluster.nodes(patient())
    await bed.proxy.up()

    await cluster.nodes(patient())

    expect(bed.proxy.requests).toEqual([])
  })

  it('the first read waits 3 s for a server that hangs, and the next read skips that server', async () => {
    const cluster = await withSpare()
    const hole = bed.proxy.on({ path: NODES }, blackHole())

    const beganMs = performance.now()
    await cluster.nodes(patient())
    const first = (performance.now() - beganMs) / 1000
    await cluster.nodes(patient())

    expect(first).toBeGreaterThan(2.9)
    expect(hole.hits).toHaveLength(1)
  })

  it.each<[string, Verdict]>([
    ['a 502 response from a proxy that cannot reach its server', answer(502, 'bad gateway')],
    [
      'a 503 response from an API server that is starting',
      answer(503, { kind: 'Status', code: 503, message: 'starting' }),
    ],
    ['a 504 response from a proxy whose server hangs', answer(504, 'gateway timeout')],
    ['an interrupted connection', refuse()],
  ])('a read goes to the next server after %s', async (_, verdict) => {
    const cluster = await withSpare()
    const failed = bed.proxy.on({ path: NODES }, verdict)

    expect(await cluster.nodes(patient())).toHaveLength(1)
    expect(failed.hits).toHaveLength(1)
  })

  it.each<[string, Verdict]>([
    ['an interrupted connection', refuse()],
    ['a 503 response', answer(503, 'unavailable')],
  ])('a write that the first server may have processed is not sent to another server after %s', async (_, verdict) => {
    const cluster = await withSpare()
    await addPod(bed.admin, 'web', 'w-1')
    const [pod] = await cluster.podsOn('w-1', patient())
    if (pod === undefined) throw new Error('no pod')
    bed.proxy.on({ path: /eviction$/ }, verdict)
    const start = await bed.controlPlane.audit.mark()

    await expect(cluster.evict(permitted(pod), null, patient())).rejects.toEqual(portError('unreachable'))

    await bed.controlPlane.audit.settled()
    expect(await bed.controlPlane.audit.writes(start, 'noderoll')).toEqual([])
  })

  it('the next request goes to another server after a write got no response', async () => {
    const cluster = await withSpare()
    bed.proxy.on({ method: 'PATCH' }, refuse())
    await expect(cluster.patchNode('w-1', '1', {}, patient())).rejects.toEqual(portError('unreachable'))
    const asked = bed.proxy.requests.length

    await cluster.nodes(patient())

    expect(bed.proxy.requests).toHaveLength(asked)
  })

  it('the error names every server with its reason if none responds', async () => {
    const second = await FaultProxy.start(bed.controlPlane.access)
    const { cluster } = await bed.open({ proxy: second, endpoints: [bed.proxy.url] })
    await Promise.all([bed.proxy.down(), second.down()])

    const refused = (url: string) => `${url}: connection refused`.replaceAll('.', '\\.')
    await expect(cluster.nodes(patient())).rejects.toEqual(
      portError('unreachable', new RegExp(`: ${refused(second.url)}; ${refused(bed.proxy.url)}$`)),
    )
  })
})

describe('B35 an API server that has just started', () => {
  const FORBIDDEN = {
    kind: 'Status',
    code: 403,
    reason: 'Forbidden',
    message: 'nodes is forbidden: User "noderoll" cannot list resource "nodes" in API group "" at the cluster scope',
  }

  it('never causes a permanent error before it has loaded its RBAC rules', async () => {
    const { cluster } = await bed.open({})
    const kinds = new Set<string>()
    let isBack = false
    const asking = async () => {
      while (!isBack) await cluster.nodes(patient()).catch((error) => kinds.add(portErrorKind(error) ?? 'bug'))
    }
    const asked = asking()

    await bed.controlPlane.apiServer.kill()
    await bed.controlPlane.apiServer.restart()
    isBack = true
    await asked

    expect([...kinds].filter((kind) => kind !== 'unreachable' && kind !== 'throttled')).toEqual([])
    expect(await cluster.nodes(patient())).toHaveLength(1)
  })

  it('causes a retry later if it returns 403 and is not ready', async () => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: NODES }, answer(403, FORBIDDEN))
    bed.proxy.on({ path: '/readyz' }, answer(500, 'poststarthook/rbac/bootstrap-roles failed'))

    await expect(cluster.nodes(patient())).rejects.toEqual(
      portError('throttled', /cannot list .*\(403\); https:\S+ is still starting \(\/readyz returned 500\)$/),
    )
  })

  it('gets the request again if it returned 403 and is ready now', async () => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: NODES }, answer(403, FORBIDDEN), { times: 1 })

    expect(await cluster.nodes(patient())).toHaveLength(1)
  })

  it('gets the request again after several 403 responses, because another server may have reported ready', async () => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: NODES }, answer(403, FORBIDDEN), { times: 3 })

    expect(await cluster.nodes(patient())).toHaveLength(1)
  })

  it('gets the request again over a new connection, which may lead to another server', async () => {
    const connections = new Set<number | undefined>()
    const server = await standIn((path, outgoing, { socket }) => {
      connections.add(socket.remotePort)
      const isFirst = [...connections].indexOf(socket.remotePort) === 0
      json(outgoing, isFirst && path !== '/readyz' ? FORBIDDEN : {}, isFirst && path !== '/readyz' ? 403 : 200)
    })
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-endpoints-'))
    const api = new KubernetesApi(await writeKubeconfig(folder, { server: server.url }))
    onTestFinished(async () => {
      await api.close()
      await server.stop()
      await rm(folder, { recursive: true })
    })

    const answered = await api.call({ doing: 'list', path: NODES }, patient())

    expect(answered).toMatchObject({ code: 200 })
    expect(server.requests.map(({ path }) => path)).toEqual([NODES, '/readyz', NODES])
  })

  it('causes a permanent error if it is ready but still returns 403, and later requests are not retried', async () => {
    const { cluster } = await bed.open()
    const { hits } = bed.proxy.on({ path: NODES }, answer(403, FORBIDDEN))
    const refused = () =>
      expect(cluster.nodes(patient())).rejects.toEqual(portError('refused', /nodes is forbidden.*\(403\); grant /))

    // noderoll retries the first refused request three times. Then it remembers the missing permission.
    await refused()
    expect(hits).toHaveLength(4)
    await refused()
    expect(hits).toHaveLength(5)
  })
})

describe('CKS-13 /readyz/etcd', () => {
  it('is ok if the API server reports etcd as ready', async () => {
    const { cluster } = await bed.open()

    expect(await cluster.etcdReady(patient())).toEqual({ kind: 'ok' })
  })

  it('is not ok if etcd hangs', async () => {
    const { cluster } = await bed.open()
    bed.controlPlane.etcd.pause()

    try {
      // The API server checks etcd only once a second. Its first responses may still report that etcd is ready.
      const health = await waitUntil(
        async () => {
          const one = await cluster.etcdReady(patient())
          return one.kind !== 'ok' && one
        },
        { for: 'the API server to notice' },
      )
      expect(health).toMatchObject({
        kind: 'notOk',
        why: expect.stringMatching(/\/readyz\/etcd returned 500$/),
      })
    } finally {
      bed.controlPlane.etcd.resume()
      await waitUntil(async () => (await cluster.etcdReady(patient())).kind === 'ok', { for: 'etcd' })
    }
  })

  it.each<[string, Verdict]>([
    ['a missing permission', answer(403, { kind: 'Status', code: 403 })],
    ['a 404 response from an old API server', answer(404, '404 page not found')],
    ['an interrupted connection', refuse()],
  ])('is reported as unknown with a reason: %s', async (_, verdict) => {
    const { cluster } = await bed.open()
    bed.proxy.on({ path: '/readyz/etcd' }, verdict)

    expect(await cluster.etcdReady(patient())).toEqual({ kind: 'unknown', why: expect.stringMatching(/./) })
  })
})

import { beforeAll, describe, expect, it } from 'vitest'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { waitUntil } from '../../support/wait.ts'
import { BUDGETS, NODES, onBoth, PODS } from './conformance.ts'

const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases'
const MAPS = '/api/v1/namespaces/kube-system/configmaps'

onBoth('authentication and authorization', (cluster) => {
  beforeAll(async () => {
    await cluster().addNode('n-1')
  })

  const as = (user: string) => cluster().kube.apiOf(user)

  const callAs = async (user: string, method: string, path: string, body?: object) => {
    const api = as(user)
    const answer = await api.call(method, path, body)
    api.close()
    return answer
  }

  describe('a user without permissions', () => {
    it.each([
      [
        ['GET', NODES],
        'nodes is forbidden: User "noderoll" cannot list resource "nodes" in API group "" at the cluster scope',
        { kind: 'nodes' },
      ],
      [
        ['PATCH', `${NODES}/n-1`],
        'nodes "n-1" is forbidden: User "noderoll" cannot patch resource "nodes" in API group "" at the cluster scope',
        { name: 'n-1', kind: 'nodes' },
      ],
      [
        ['GET', `${PODS}?watch=true`],
        'pods is forbidden: User "noderoll" cannot watch resource "pods" in API group "" in the namespace "default"',
        { kind: 'pods' },
      ],
      [
        ['POST', `${PODS}/web/eviction`],
        'pods "web" is forbidden: User "noderoll" cannot create resource "pods/eviction" in API group "" in the namespace "default"',
        { name: 'web', kind: 'pods' },
      ],
      [
        ['GET', `${LEASES}/other`],
        'leases.coordination.k8s.io "other" is forbidden: User "noderoll" cannot get resource "leases" in API group "coordination.k8s.io" in the namespace "kube-system"',
        { name: 'other', group: 'coordination.k8s.io', kind: 'leases' },
      ],
      [
        ['GET', '/api/v1/namespaces/default'],
        'namespaces "default" is forbidden: User "noderoll" cannot get resource "namespaces" in API group "" in the namespace "default"',
        { name: 'default', kind: 'namespaces' },
      ],
      [['GET', '/metrics'], 'forbidden: User "noderoll" cannot get path "/metrics"', {}],
    ] as const)('gets 403 Forbidden for %s', async ([method, path], message, details) => {
      expect(await callAs('noderoll', method, path, method === 'GET' ? undefined : {})).toMatchObject({
        status: 403,
        body: { kind: 'Status', status: 'Failure', reason: 'Forbidden', message, details, code: 403 },
      })
    })

    it.each(['/readyz', '/livez', '/version', '/api', '/apis', '/api/v1', '/apis/apps/v1'])(
      'can read %s',
      async (path) => {
        expect((await callAs('noderoll', 'GET', path)).status).toBe(200)
      },
    )

    it.each([
      ['an unknown token', { authorization: 'Bearer nobody' }, 401, 'Unauthorized'],
      ['an empty token', { authorization: '' }, 403, 'Forbidden'],
    ])('cannot list nodes with %s', async (_, headers, status, reason) => {
      const answer = await cluster().callWith(headers, NODES)

      expect(answer).toMatchObject({ status, body: { kind: 'Status', reason } })
    })
  })

  describe('a user with the permissions of deploy/rbac.yaml', () => {
    beforeAll(async () => {
      await grantNoderoll(cluster().kube)
    })

    it.each([
      ['GET', NODES, 200],
      ['GET', `${NODES}/n-1`, 200],
      ['PATCH', `${NODES}/n-1`, 200],
      ['PATCH', `${NODES}/n-1/status`, 403],
      ['DELETE', `${NODES}/n-1`, 403],
      ['POST', NODES, 403],
      ['GET', '/api/v1/pods', 200],
      ['GET', `${PODS}/web`, 403],
      ['DELETE', `${PODS}/web`, 403],
      ['POST', `${PODS}/web/eviction`, 400],
      ['GET', BUDGETS, 200],
      ['PATCH', `${BUDGETS}/guard`, 403],
      ['GET', '/apis/apps/v1/namespaces/default/daemonsets/agent', 404],
      ['GET', '/apis/apps/v1/namespaces/default/daemonsets', 200],
      ['GET', '/api/v1/namespaces/kube-system', 200],
      ['GET', '/api/v1/namespaces/default', 403],
      ['GET', `${MAPS}/noderoll`, 200],
      ['GET', `${MAPS}/other`, 403],
      ['GET', MAPS, 403],
      ['GET', `${MAPS}?fieldSelector=metadata.name%3Dnoderoll`, 403],
      ['DELETE', `${MAPS}/noderoll`, 403],
      ['GET', `${LEASES}/noderoll`, 200],
      ['GET', LEASES.replace('kube-system', 'default'), 403],
      ['GET', '/readyz/etcd', 200],
      ['GET', '/readyz/ping', 403],
    ] as const)('sends %s %s and gets status %s', async (method, path, status) => {
      const body = method === 'GET' ? undefined : {}

      expect((await callAs('noderoll', method, path, body)).status).toBe(status)
    })

    it('can create events in the namespace default, but no ConfigMaps or Leases', async () => {
      const event = { metadata: { generateName: 'tried.' }, involvedObject: { kind: 'Node', name: 'n-1' } }
      const events = '/api/v1/namespaces/default/events'
      const tried = [
        await callAs('noderoll', 'POST', events, event),
        await callAs('noderoll', 'POST', events.replace('default', 'kube-system'), event),
        await callAs('noderoll', 'POST', MAPS, { metadata: { name: 'another' } }),
        await callAs('noderoll', 'POST', LEASES, { metadata: { name: 'another' } }),
      ]

      expect(tried.map(({ status }) => status)).toEqual([201, 403, 403, 403])
    })

    it('loses a permission when its RoleBinding is deleted', async () => {
      const path = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings/noderoll-events'
      const event = () => ({
        ...{ metadata: { generateName: 'tried.' }, involvedObject: { kind: 'Node', name: 'n-1' } },
        ...{ reason: 'Tried', message: 'only a test', type: 'Normal' },
      })
      const post = () => callAs('noderoll', 'POST', '/api/v1/namespaces/default/events', event())
      expect((await post()).status).toBe(201)

      await cluster().ok('DELETE', path)

      await waitUntil(async () => (await post()).status === 403, { for: 'the end of the right' })
    })
  })

  describe('the discovery and health endpoints', () => {
    it('/version returns the Kubernetes version', async () => {
      const gitVersion = cluster().kube.access.version
      const [major, minor] = gitVersion.slice(1).split('.')

      expect((await cluster().call('GET', '/version')).body).toMatchObject({ major, minor, gitVersion })
    })

    it('/api/v1 lists the resources that kubectl needs', async () => {
      const { body } = await cluster().call('GET', '/api/v1')
      const eviction = {
        name: 'pods/eviction',
        namespaced: true,
        group: 'policy',
        version: 'v1',
        kind: 'Eviction',
      }

      expect(body).toMatchObject({ kind: 'APIResourceList', groupVersion: 'v1' })
      for (const expected of [
        { name: 'nodes', singularName: 'node', namespaced: false, kind: 'Node', shortNames: ['no'] },
        { name: 'nodes/status', namespaced: false, kind: 'Node', verbs: ['get', 'patch', 'update'] },
        { name: 'pods', namespaced: true, kind: 'Pod', shortNames: ['po'], categories: ['all'] },
        eviction,
      ]) {
        expect(body.resources).toContainEqual(expect.objectContaining(expected))
      }
    })

    it.each([
      ['/api', { kind: 'APIVersions', versions: ['v1'] }],
      ['/apis/policy', { kind: 'APIGroup', preferredVersion: { groupVersion: 'policy/v1', version: 'v1' } }],
      ['/apis/policy/v1', { kind: 'APIResourceList', groupVersion: 'policy/v1' }],
    ])('%s returns its API versions or resources', async (path, expected) => {
      expect((await cluster().call('GET', path)).body).toMatchObject(expected)
    })

    it.each(['/readyz', '/livez', '/healthz', '/readyz/etcd', '/livez/ping'])('%s returns 200 ok', async (path) => {
      expect(await cluster().call('GET', path)).toMatchObject({
        ...{ status: 200, text: 'ok' },
        headers: { 'content-type': 'text/plain; charset=utf-8' },
      })
    })

    it('an unknown readiness check returns 404', async () => {
      expect(await cluster().call('GET', '/readyz/none')).toMatchObject({ status: 404 })
    })
  })

  it('the audit log records the user, verb, object and status of each request', async () => {
    const { audit } = cluster().kube
    const start = await audit.mark()
    const patch = { metadata: { labels: { audited: 'yes' } } }
    await cluster().ok('PATCH', `${NODES}/n-1`, patch)
    await callAs('noderoll', 'DELETE', `${PODS}/none`)
    await callAs('kubelet', 'PATCH', `${NODES}/n-1/status`, { status: {} })
    await cluster().ok('GET', `${NODES}?fieldSelector=metadata.name%3Dn-1`)
    await cluster().ok('POST', `${MAPS}?dryRun=All`, { metadata: { name: 'named' } })
    await cluster().call('GET', '/api/v1/namespaces/kube-system')
    await cluster().call('GET', '/livez')
    await audit.settled()

    const records = await audit.since(start, ({ user }) => ['admin', 'noderoll', 'kubelet'].includes(user))
    expect(records).toMatchObject([
      { user: 'admin', verb: 'patch', resource: 'nodes', name: 'n-1', code: 200, requestBody: patch },
      { user: 'noderoll', verb: 'delete', resource: 'pods', namespace: 'default', name: 'none', code: 403 },
      { user: 'kubelet', verb: 'patch', resource: 'nodes', subresource: 'status', name: 'n-1', code: 200 },
      { user: 'admin', verb: 'list', resource: 'nodes', subresource: '', name: 'n-1', code: 200 },
      {
        user: 'admin',
        verb: 'create',
        resource: 'configmaps',
        namespace: 'kube-system',
        name: 'named',
        code: 201,
      },
      { user: 'admin', verb: 'get', resource: 'namespaces', namespace: 'kube-system', name: 'kube-system' },
      { user: 'admin', verb: 'get', resource: '', uri: '/livez', code: 200 },
    ])
    expect(records[2]).not.toHaveProperty('requestBody')
    expect(records[3]).not.toHaveProperty('requestBody')
    expect((await audit.writes(start, 'noderoll')).map(({ verb }) => verb)).toEqual(['delete'])
  })
})

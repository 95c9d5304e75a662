import { expect, it, onTestFinished } from 'vitest'
import { standIn } from '../../support/kubernetes/stand-in.js'
import { answer } from '../../support/proxy.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'

const LARGE = { offering: 'large' }

describeRollout('the checks of the cluster in a plan', { proxy: true, keepsWorker: true }, (bed) => {
  const plan = async (...changes: Parameters<typeof bed.spec>) =>
    (await bed.startType('planRollout', bed.spec(...changes))).result()

  it('CKS-13 warn if the worker cannot read etcd and the API servers, but only if a control node must stop', async () => {
    await bed.startCluster({ control: 3, workers: 1 })
    const server = await standIn((_, outgoing) => outgoing.writeHead(404).end())
    onTestFinished(() => server.stop())
    bed.access = { ...bed.access, endpoints: [server.url] }
    await bed.startWorker()
    const etcd = { provider: 'etcd-api-server', apiServers: [`c-2=${server.url}`] }

    expect((await plan({ etcd, pools: { control: LARGE } })).warnings).toEqual([
      expect.stringContaining('the preflight of c-1 would fail now: could not read the etcd members'),
      expect.stringMatching(/no other API server is healthy.*c-2 returned 404/),
    ])
    expect((await plan({ etcd, pools: { worker: LARGE } })).warnings).toEqual([])
    expect((await plan({ pools: { control: LARGE } })).warnings).toEqual([])
  })

  it.each([
    [
      'refuse Kubernetes 1.19',
      answer(200, { gitVersion: 'v1.19.16+k3s1' }),
      [expect.stringContaining('1.20 or newer')],
    ],
    ['accept Kubernetes 1.20', answer(200, { gitVersion: 'v1.20.0' }), []],
    ['accept a cluster that hides its version', answer(403, { kind: 'Status' }), []],
  ])('%s', async (_, version, refusals) => {
    await bed.startCluster({ workers: 1 })
    bed.proxy.on({ path: /^\/version/ }, version)
    await bed.startWorker()

    expect(await plan({ pools: { worker: LARGE } })).toMatchObject({ refusals })
  })
})

import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { specText } from '../../../src/local/init/spec-text.ts'
import { surveyCluster } from '../../../src/local/init/survey.ts'
import { readHost } from '../../../src/providers/etcd/on-hosts/processes.ts'
import { deadline } from '../../support/deadline.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { LowestCount } from '../../support/ssh/hosted-control-plane.ts'
import { type Distribution, startServers } from '../../support/ssh/rancher-layout.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { startRepository } from '../../support/ssh/start-repository.ts'
import { waitUntil } from '../../support/wait.ts'

const VERSIONS = { k3s: 'v1.34.3+k3s1', rke2: 'v1.34.3+rke2r1' }
const ETCD_ROLE = { metadata: { labels: { 'node-role.kubernetes.io/etcd': 'true' } } }

// The Nodes are in another API server, with simulated kubelets. noderoll asks the servers on the hosts for the quorum.
describeRollout('servers in the layouts of k3s and RKE2, with the spec from init', {}, (bed) => {
  async function start(distribution: Distribution, store: 'etcd' | 'database') {
    const hosts = await startHosts(['c-1', 'c-2', store === 'etcd' ? 'c-3' : 'database'])
    onTestFinished(() => hosts.close())
    const servers = hosts.hosts.filter(({ name }) => name !== 'database')
    await startServers(distribution, servers, store === 'etcd' ? undefined : hosts.host('database'))
    await bed.startCluster({ control: servers.length, workers: 0, kubelets: { leaseRenewMs: 1_000 } })
    const kubeletVersion = VERSIONS[distribution]
    for (const { name } of servers) {
      bed.cluster.kubelets.script(name, { kubeletVersion })
      if (store === 'etcd') await patchNode(bed, name, ETCD_ROLE)
      await waitUntil(async () => JSON.stringify(await bed.node(name)).includes(kubeletVersion), { for: 'the version' })
    }
    await bed.cluster.kubelets.runOn(servers)
    Object.assign(process.env, hosts.environment)
    await allowTestPod(bed)
    await bed.startWorker()
    const survey = await surveyCluster({ kubeconfig: bed.target().kubernetes.kubeconfig, ssh: true })
    expect(survey.warnings).toEqual([])
    return { hosts, servers, spec: { ...parse(specText(survey)), cluster: 'prod', verify: { settle: 0 } } }
  }

  it.each(['k3s', 'rke2'] as const)(
    'CKS-13 patches and reboots three servers of %s, within the quorum',
    async (name) => {
      const { hosts, servers, spec } = await start(name, 'etcd')
      const repository = await startRepository(hosts, 'apt')
      onTestFinished(() => repository.close())
      await repository.publish([aPackage('openssl', 1)])
      for (const host of servers) await repository.installOn(host, ['openssl'])
      await repository.publish([aPackage('openssl', 2, { after: 'touch /run/reboot-required' })])

      await hosts.host('c-3').run('systemctl stop store')
      bed.expiresAt = /etcd needs 2 of 3 voters/
      const blocked = await bed.endOf(await bed.start({ ...spec, reboot: true, nodes: ['c-1'] }))
      expect(blocked).toMatchObject({ type: 'PreflightFailed', message: expect.stringContaining('c-3 is unreachable') })
      bed.expiresAt = null
      await hosts.host('c-3').run('systemctl start store')
      const members = new LowestCount(
        servers.map(({ address }) => address),
        2379,
      )
      const end = await bed.endOf(await bed.start({ ...spec, task: 'patch' }))

      expect(await members.stop()).toBe(2)
      expect(end).toMatchObject({ result: { outcome: 'done', state: 'Running', account: { total: 3, changed: 3 } } })
      for (const host of servers) expect([host.boots, await repository.installedOn(host)]).toEqual([2, 'openssl=2'])
    },
  )

  it('reboots two servers of k3s with an external database, but never the last working one', async () => {
    const { hosts, servers, spec } = await start('k3s', 'database')
    await hosts.host('c-2').run('systemctl stop api')

    const plan = await planOf(bed, { ...spec, reboot: true })
    await hosts.host('c-2').run('systemctl start api')
    const end = await bed.endOf(await bed.start({ ...spec, reboot: true }))

    expect(plan.predictedFailures).toMatchObject([{ why: expect.stringContaining('no other API server is healthy') }])
    expect(plan.findings).toContainEqual(expect.objectContaining({ code: 'externalDatastore' }))
    expect(end).toMatchObject({ result: { outcome: 'done', state: 'Running', account: { total: 2, changed: 2 } } })
    expect(servers.map(({ boots }) => boots)).toEqual([2, 2])
  })
})

it('finds etcd in the child of a k3s that logs to a file, and in no other program of that name', async () => {
  const hosts = await startHosts(['c-1'])
  onTestFinished(() => hosts.close())
  const host = hosts.host('c-1')
  await host.write('/srv/server/db/etcd/config', 'name: c-1\n')
  await host.write('/srv/start', `/proc/self/exe -c "cd /srv/server; touch $1; sleep infinity; :"; :`)
  for (const name of ['k3s-server', 'other']) {
    await host.run(`cp /bin/sh /srv/${name}; systemd-run /srv/${name} /srv/start ${name}`)
    await waitUntil(() => host.run(`ls /srv/server/${name}`), { for: `the child of ${name}` })
  }
  // `run` trims its output, and the dot keeps an empty first line.
  const read = (script: string, args: readonly string[]): Promise<string> =>
    host.run(`set -eu -- ${args.join(' ')}; printf .; ${script}`).then((text) => text.slice(1))

  const { processes } = await readHost({ name: host.name, address: host.address, read }, deadline())

  expect(processes).toMatchObject([{ program: 'etcd', command: ['--name=c-1'] }])
})

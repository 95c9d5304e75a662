// Kubernetes 1.35 removes a flag of the kubelet, and refuses cgroup v1 by default. Both concern these hosts.
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import { NEWEST_UPGRADE } from '../../scripts/programs/kubeadm/programs.mjs'
import { AGENT } from '../support/cluster/workloads.ts'
import { KubeadmBed } from '../support/kubeadm/kubeadm-bed.ts'
import { KubeadmCluster } from '../support/kubeadm/kubeadm-cluster.ts'
import type { Ended } from '../support/rollout/command.ts'

const HOUR_MS = 3_600_000
const NODES = ['c-1', 'w-1']
const REMOVED = '--pod-infra-container-image'
const { from, to } = NEWEST_UPGRADE

let cluster: KubeadmCluster
let bed: KubeadmBed

beforeAll(async () => {
  cluster = await KubeadmCluster.start(NODES, NEWEST_UPGRADE)
  bed = await KubeadmBed.open(cluster)
  // kubeadm's own preflight refuses cgroup v1, also if the kubelet accepts it.
  const ignoring = { ignorePreflightErrors: ['SystemVerification'] }
  const settings = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'UpgradeConfiguration',
    apply: ignoring,
    node: ignoring,
  }
  for (const host of cluster.nodes) await host.write('/etc/kubernetes/kubeadm-upgrade.yaml', stringify(settings))
  expect(await bed.noderoll('init', '--ssh')).toMatchObject({ code: 0 })
}, HOUR_MS)

afterAll(async () => {
  await bed?.close()
  await cluster?.close()
})

async function upgrade(): Promise<Ended> {
  const ended = await bed.runTask(['kubeadm', '--kubernetes-version', to, '--verbose'], { acceptApiDowntime: true })
  return { ...ended, stdout: ended.stdout.replace(/\s+/g, ' ') }
}

const readKubelets = (): Promise<string[]> =>
  Promise.all(cluster.nodes.map((host) => host.run('systemctl show -p InvocationID kubelet')))

// The second test continues with the cluster that the first one has left.
describe(`an upgrade from ${from} to ${to}`, { timeout: HOUR_MS }, () => {
  let refusal = ''

  it('is refused before any drain, with the flag and the setting at which the new kubelet would stop', async () => {
    const worker = cluster.hosts.host('w-1')
    await worker.write('/etc/default/kubelet', `KUBELET_EXTRA_ARGS=--v=1 ${REMOVED}=hunter2.test/pause:1\n`)
    await worker.run('systemctl restart kubelet')
    const kubelets = await readKubelets()

    const { code, stdout } = await upgrade()
    refusal = stdout

    expect(code).toBe(3)
    expect(stdout).toContain(`no longer has these flags: ${REMOVED}. Remove them from /etc/default/kubelet, then`)
    expect(stdout).toContain('would not start (kubelet is configured to not run on a host using cgroup v1')
    expect(stdout).not.toContain('hunter2')
    expect(await bed.nodesOutOfService()).toEqual([])
    expect(await bed.nodesWhere(`kubeadm version | grep -qF v${from}`)).toEqual(NODES)
    expect(await readKubelets()).toEqual(kubelets)
  })

  it("completes after the remedies, although kubeadm's own file has that flag, too", async () => {
    const [, file, command] = /Remove them from (\S+), then run on the host: (.*? kubelet)/.exec(refusal) ?? []
    // These hosts have no sudo.
    await cluster.hosts.host('w-1').run(`sudo() { "$@"; }; sed -i 's| ${REMOVED}=.*||' ${file} && ${command}`)
    const path = '/api/v1/namespaces/kube-system/configmaps/kubelet-config'
    const { data } = await cluster.api.ok('GET', path)
    await cluster.api.ok('PATCH', path, { data: { kubelet: `${data.kubelet}failCgroupV1: false\n` } })
    expect(await bed.nodesWhere(`grep -q -e ${REMOVED} /var/lib/kubelet/kubeadm-flags.env`)).toEqual(NODES)

    const { code, stdout } = await upgrade()

    expect(code).toBe(0)
    expect(stdout).not.toContain('could not check its flags')
    const versions = (await cluster.nodeObjects()).map(({ status }) => status.nodeInfo.kubeletVersion)
    expect(versions).toEqual([`v${to}`, `v${to}`])
    expect(await cluster.api.ok('GET', '/version')).toMatchObject({ gitVersion: `v${to}` })
    await cluster.deploy([AGENT])
    expect(await bed.nodesOutOfService()).toEqual([])
  })
})

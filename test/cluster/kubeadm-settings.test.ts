// What the recipe kubeadm finds out before a drain, with real kubeadm on one control node and one worker.
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { parse, stringify } from 'yaml'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { isReady, PATIENTLY } from '../support/cluster/cluster.ts'
import { KubeadmBed } from '../support/kubeadm/kubeadm-bed.ts'
import { KubeadmCluster } from '../support/kubeadm/kubeadm-cluster.ts'
import type { Ended } from '../support/rollout/command.ts'
import { waitUntil } from '../support/wait.ts'

const HOUR_MS = 3_600_000
const RECIPE = new URL('../../recipes/kubeadm', import.meta.url)
const MANIFESTS = '/etc/kubernetes/manifests'
const KUBELET = '/var/lib/kubelet/config.yaml'
const SETTINGS = '/etc/kubernetes/kubeadm-upgrade.yaml'
const PATCHES = '/etc/kubernetes/patches'
const SNAPSHOTS = '/var/lib/noderoll/tasks/kubeadm/state/snapshots'
/** Nothing listens at this port of the host. */
const PROXY = 'http://127.0.0.1:81'

let cluster: KubeadmCluster
let bed: KubeadmBed
let control: SimulatedHost
let worker: SimulatedHost

beforeAll(async () => {
  cluster = await KubeadmCluster.start(['c-1', 'w-1'])
  bed = await KubeadmBed.open(cluster)
  control = cluster.hosts.host('c-1')
  worker = cluster.hosts.host('w-1')
  for (const host of cluster.nodes) {
    await cp(RECIPE, join(host.root, 'srv/recipe'), { recursive: true })
    // Only apt may use this proxy. It would fail for the cluster, and the repository has no HTTPS.
    await host.write('/etc/environment', `https_proxy=${PROXY}\n`)
    await host.run(`rm ${SETTINGS}; mkdir -p /srv/state ${PATCHES}`)
  }
}, HOUR_MS)

afterAll(async () => {
  await bed?.close()
  await cluster?.close()
})

const inSystem = (...args: string[]): Promise<string> => cluster.kubectl('--namespace=kube-system', ...args)
const settings = (more: object): string =>
  stringify({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'UpgradeConfiguration', ...more })
const addFlags = (component: string, ...flags: string[]): string =>
  `sed -i 's|^    - ${component}$|&${flags.map((flag) => `\\n    - ${flag}`).join('')}|' ${MANIFESTS}/${component}.yaml`

/** Only the program sees the edits, in copies of the files. So no pod restarts. */
async function check(host: SimulatedHost, edits = ''): Promise<string> {
  await host.write(
    '/srv/check',
    `copy=$(mktemp -d -p /srv); cp -a /etc/kubernetes ${KUBELET} $copy
    mount --bind $copy/kubernetes /etc/kubernetes; mount --bind $copy/config.yaml ${KUBELET}
    ${edits}
    cd /srv/recipe
    env -i HOME=/root PATH=/usr/sbin:/usr/bin NODEROLL_NODE=${host.name} NODEROLL_ROLES=worker \\
      NODEROLL_STATE=/srv/state NODEROLL_KUBERNETES_VERSION=${UPGRADE.to} ./check 2>/srv/check.log || echo "exit $?"`,
  )
  const answer = await host.run('unshare --mount sh -e /srv/check')
  if (/check\.log|^exit/m.test(answer)) console.log(await host.run('tail /srv/check.log'))
  return answer
}

describe('the program check', () => {
  it('passes an unedited cluster, and leaves its files as they are', async () => {
    for (const host of cluster.nodes) {
      const list = `{ find /etc/kubernetes/tmp -mindepth 1; find /etc/kubernetes ${KUBELET} -type f -exec md5sum {} +; } | sort`
      const before = await host.run(list)

      expect(await check(host, `umount /etc/kubernetes ${KUBELET}`)).toMatch(/^outdated: /)

      expect(await host.run(list)).toBe(before)
    }
  })

  it('passes the files of a joined member, of a cluster behind a proxy, of an external CA, and of another editor', async () => {
    const proxy = `    env:\\n    - name: HTTPS_PROXY\\n      value: ${PROXY}\\n    - name: no_proxy\\n      value: "*"`
    const edits = `${addFlags('etcd', '--initial-cluster-state=existing')}
      sed -i 's|--initial-cluster=|&c-0=https://c-0.invalid:2380,|' ${MANIFESTS}/etcd.yaml
      sed -i 's|^    image: .*|${proxy}\\n&|' ${MANIFESTS}/kube-*.yaml
      rm /etc/kubernetes/pki/ca.key /etc/kubernetes/super-admin.conf
      sed -i 's|- \\(--.*\\)|- "\\1" # checked|; s|$|\\r|; 1i ---' ${MANIFESTS}/kube-controller-manager.yaml
      printf '# CIS\\nreadOnlyPort: 0\\n' >>${KUBELET}`

    expect(await check(control, edits)).toMatch(/^outdated: /)
  })

  it('names added and changed settings of each file, without their values', async () => {
    const edits = `${addFlags('etcd', '--quota-backend-bytes=8000000000')}
      sed -i 's|^    image: .*|    env: [{name: TOKEN, value: hunter2}]\\n&|' ${MANIFESTS}/kube-apiserver.yaml
      sed -i 's|^  volumes:|&\\n  - {name: keys, hostPath: {path: /hunter2}}|' ${MANIFESTS}/kube-apiserver.yaml
      sed -i 's|cpu: 200m|cpu: 1|' ${MANIFESTS}/kube-controller-manager.yaml
      sed -i 's|--bind-address=.*|--bind-address=0.0.0.0|' ${MANIFESTS}/kube-scheduler.yaml
      echo 'tlsCipherSuites: [hunter2]' >>${KUBELET}`

    expect(await check(control, edits)).toContain(
      'refused: kubeadm would drop or change settings (etcd: --quota-backend-bytes; kube-apiserver: env.TOKEN, volumes.keys; ' +
        'kube-controller-manager: resources.requests.cpu; kube-scheduler: --bind-address; kubelet: tlsCipherSuites)',
    )
    expect(await control.run('cat /srv/check.log')).not.toContain('hunter2')
  })

  it('counts a patch only if both commands of kubeadm use it', async () => {
    const named = (...commands: string[]): string => `${addFlags('etcd', '--log-level=warn')}
      echo '[{op: add, path: /spec/containers/0/command/-, value: --log-level=warn}]' >${PATCHES}/etcd+json.yaml
      echo '${settings({})}${commands.map((one) => `${one}: { patches: { directory: "${PATCHES}" } }`).join('\n')}' >${SETTINGS}`

    expect(await check(control, named('node'))).toContain('(etcd: --log-level)')
    expect(await check(control, named('apply', 'node'))).toMatch(/^outdated: /)
  })

  it('refuses if kubeadm cannot read a file', async () => {
    expect(await check(worker, `echo 'a: [' >>${KUBELET}`)).toMatch(/^refused: could not find out/)
  })

  it('names what the preflight of the new kubeadm refuses, until the settings ignore it', async () => {
    const image = await inSystem('get', 'deployment/coredns', '-o=jsonpath={..image}')
    await inSystem('rollout', 'pause', 'deployment/coredns')
    await inSystem('set', 'image', 'deployment/coredns', `coredns=${image.replace(/:v.*/, ':v1.13.1')}`)
    onTestFinished(async () => {
      await inSystem('set', 'image', 'deployment/coredns', `coredns=${image}`)
      await inSystem('rollout', 'resume', 'deployment/coredns')
    })
    const ignoring = settings({ apply: { ignorePreflightErrors: ['CoreDNSUnsupportedPlugins', 'CoreDNSMigration'] } })

    expect(await check(control)).toMatch(/^refused: the preflight .*CoreDNSUnsupportedPlugins: start version '1.13.1'/)
    expect(await check(control, `echo '${ignoring}' >${SETTINGS}`)).toMatch(/^outdated: /)
  })
})

// Each test continues with the cluster that the test before it has left.
describe('an upgrade of a cluster with edited files', { timeout: HOUR_MS }, () => {
  const ADMISSION = { name: 'admission-control-config-file', value: '/etc/kubernetes/pki/admission.yaml' }
  const OLD_API = 'admissionregistration.k8s.io/v1beta1'

  async function upgrade(): Promise<Ended> {
    const args = ['kubeadm', '--kubernetes-version', UPGRADE.to, '--verbose']
    const ended = await bed.runTask(args, { acceptApiDowntime: true })
    return { ...ended, stdout: ended.stdout.replace(/\s+/g, ' ') }
  }

  async function settingsApply(): Promise<boolean> {
    const pod = await cluster.kubectl('run', 'root', '--image=app', '--privileged', '--dry-run=server').catch(String)
    const room = await cluster.kubectl('get', 'node/w-1', '-o=jsonpath={.status.capacity.pods}').catch(String)
    return pod.includes('violates PodSecurity') && room === '250'
  }

  it('is refused before any drain', async () => {
    const configuration = {
      apiVersion: 'pod-security.admission.config.k8s.io/v1',
      kind: 'PodSecurityConfiguration',
      defaults: { enforce: 'baseline' },
      exemptions: { namespaces: ['kube-system'] },
    }
    const plugins = [{ name: 'PodSecurity', configuration }]
    await control.write(
      ADMISSION.value,
      stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }),
    )
    await worker.run(`printf 'maxPods: 250\\nsystemReserved: {memory: 2Gi}\\n' >>${KUBELET}; systemctl restart kubelet`)
    await control.run(
      addFlags('kube-apiserver', `--${ADMISSION.name}=${ADMISSION.value}`, `--runtime-config=${OLD_API}`),
    )
    await waitUntil(async () => (await settingsApply()) && (await cluster.systemPods()).every(isReady), {
      for: 'the edits to take effect',
      ...PATIENTLY,
    })
    expect(await bed.noderoll('init', '--ssh')).toMatchObject({ code: 0 })

    const { code, stdout } = await upgrade()

    expect(code).toBe(3)
    expect(stdout).toContain(`(kube-apiserver: --${ADMISSION.name}, --runtime-config)`)
    expect(stdout).toContain('(kubelet: maxPods, systemReserved.memory)')
    expect(stdout).toContain(`write their names into /etc/kubernetes/kubeadm-drop-${UPGRADE.to} on the host`)
    expect(stdout).not.toMatch(/admission\.yaml|2Gi/)
    expect(await bed.nodesOutOfService()).toEqual([])
  })

  it('begins after the remedy, and warns of an API that the new version removes', async () => {
    const stored = parse(await inSystem('get', 'configmap/kubeadm-config', '-o=jsonpath={.data.ClusterConfiguration}'))
    const data = { ClusterConfiguration: stringify({ ...stored, apiServer: { extraArgs: [ADMISSION] } }) }
    await inSystem('patch', 'configmap/kubeadm-config', '-p', JSON.stringify({ data }))
    await control.write(`/etc/kubernetes/kubeadm-drop-${UPGRADE.to}`, '\uFEFF--runtime-config\r\n')
    await worker.write(`${PATCHES}/kubeletconfiguration.yaml`, 'maxPods: 250\nsystemReserved:\n  memory: 2Gi\n')
    await worker.write(SETTINGS, settings({ node: { patches: { directory: PATCHES } } }))
    await cluster.kubectl('get', '--raw', `/apis/${OLD_API}/validatingadmissionpolicies`)
    // This attempt fails after its snapshot, and before kubeadm changes anything.
    await control.write('/etc/apt/apt.conf.d/fail', 'DPkg::Pre-Invoke { "false"; };\n')

    const { code, stdout } = await upgrade()

    expect(code).toBe(1)
    expect(stdout).toMatch(/removes APIs that clients have used: validatingadmissionpolicies\.v1beta1\.admission/)
    expect(await control.run(`ls ${SNAPSHOTS}`)).toMatch(/^before-\S+\.db$/)
  })

  it('saves a fresh snapshot in the retry, and keeps the settings', async () => {
    await control.run('rm /etc/apt/apt.conf.d/fail')
    await cluster.kubectl('create', 'configmap', 'written-between-attempts')

    expect(await upgrade()).toMatchObject({ code: 0 })

    const versions = (await cluster.nodeObjects()).map(({ status }) => status.nodeInfo.kubeletVersion)
    expect(versions).toEqual([`v${UPGRADE.to}`, `v${UPGRADE.to}`])
    expect(await settingsApply()).toBe(true)
    expect(await control.run(`cat ${MANIFESTS}/kube-apiserver.yaml`)).not.toContain('--runtime-config')
    expect(await control.run(`grep -l written-between-attempts ${SNAPSHOTS}/*`)).toMatch(/^\S+-retry\.db$/)
  })

  it('finds no lost setting in the files of the new kubeadm', async () => {
    // Without a running kubelet, a host is due although it has the new version.
    for (const host of cluster.nodes)
      expect(await check(host, 'systemctl stop kubelet')).toMatch(/no kubelet runs on the host\noutdated: /)
  })
})

import { afterAll, beforeAll, expect, it, onTestFailed, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import type { SimulatedCloud } from '../../simulation/cloud/cloud.ts'
import { isReady, PATIENTLY } from '../support/cluster/cluster.ts'
import { MEMORY_MIB, startHostCloud } from '../support/cluster/host-cloud.ts'
import { HostDriver } from '../support/cluster/host-driver.ts'
import { allowStartFirst, createRoles } from '../support/cluster/installation.ts'
import { WEB } from '../support/cluster/workloads.ts'
import { lostWrites, outagesInSeconds } from '../support/cluster/writes.ts'
import { ApiWriter, numbersStoredAt } from '../support/kubeadm/api-writer.ts'
import { installedCommand, KubeadmBed } from '../support/kubeadm/kubeadm-bed.ts'
import { CONTROL_NODES, KubeadmCluster } from '../support/kubeadm/kubeadm-cluster.ts'
import { kubeconfigText } from '../support/kubernetes/kubeconfig.ts'
import { CommandBed, type CommandProcess } from '../support/rollout/command.ts'
import { freePort } from '../support/run/ports.ts'
import { startTemporal, type TemporalServer } from '../support/temporal/temporal.ts'
import { waitUntil } from '../support/wait.ts'

const [FIRST = '', ...OTHERS] = CONTROL_NODES
const NODES = [...CONTROL_NODES, 'w-1']
/** The load balancer needs two checks of up to 10 s to give up on an API server. */
const LONGEST_OUTAGE_SECONDS = 30

let cluster: KubeadmCluster
let bed: KubeadmBed
let cloud: SimulatedCloud
let driver: HostDriver
let temporal: TemporalServer
let commands: CommandBed

const serverOf = (node: string): string => `https://${cluster.hosts.host(node).address}:6443`

beforeAll(async () => {
  cluster = await KubeadmCluster.start(NODES)
  bed = await KubeadmBed.open(cluster)
  await putHostsIntoCloud()
  await cluster.deploy([WEB])
  await installNoderoll()
}, 1_200_000)

afterAll(async () => {
  await commands?.close()
  await Promise.all([temporal?.stop(), driver?.close(), cloud?.close(), bed?.close()])
  await cluster?.close()
})

async function putHostsIntoCloud(): Promise<void> {
  cloud = await startHostCloud(cluster.hosts, NODES)
  driver = await HostDriver.start(cloud, cluster.hosts.folder)
  for (const host of cluster.nodes) {
    const spec = { providerID: cloud.machine(host.name).providerId }
    await cluster.api.ok('PATCH', `/api/v1/nodes/${host.name}`, { spec })
    await host.run('systemctl restart kubelet')
  }
  const areSmall = async (): Promise<boolean> => (await cluster.memoryMiB()).every((size) => size === MEMORY_MIB.small)
  await waitUntil(areSmall, { for: 'the size of the nodes', ...PATIENTLY })
}

/** The worker has the rights of deploy/, and does not know the load balancer. */
async function installNoderoll(): Promise<void> {
  await cluster.kubectl('create', 'namespace', 'noderoll')
  await cluster.kubectl('create', 'serviceaccount', 'noderoll', '--namespace=noderoll')
  await createRoles(cluster)
  await allowStartFirst(cluster)
  temporal = await startTemporal({})
  const env = { TEMPORAL_ADDRESS: temporal.address, KUBECONFIG: 'kubeconfig', NODEROLL_ACCESS_FILE: 'access.json' }
  commands = await CommandBed.open(env, installedCommand())
  const token = await cluster.kubectl('create', 'token', 'noderoll', '--namespace=noderoll')
  const ca = await cluster.readFromControlNode('/etc/kubernetes/pki/ca.crt')
  await commands.file(env.KUBECONFIG, kubeconfigText({ server: serverOf(FIRST), ca, token, user: 'noderoll' }))
  await commands.file(env.NODEROLL_ACCESS_FILE, { programs: [driver.program], endpoints: OTHERS.map(serverOf) })
}

async function startWorker(): Promise<CommandProcess> {
  const port = await freePort()
  const worker = commands.start(['worker'], { NODEROLL_HEALTH_PORT: `${port}` })
  await waitUntil(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok, { for: 'the worker', ...PATIENTLY })
  return worker
}

/** Turns on the pool and the section `etcd` that `init` suggests, and names the other API servers. */
async function writeSpec(): Promise<string> {
  const init = await commands.run(['init', '--program', driver.program, '--file', '-'])
  expect(init.code, init.stderr).toBe(0)
  const spec = parse(init.stdout)
  spec.pools.control = { type: 'control', offering: 'large' }
  spec.etcd = { provider: 'etcd-api-server' }
  spec.kubernetes.endpoints = OTHERS.map(serverOf)
  return commands.file('rollout.json', spec)
}

/** The first node stays off until Kubernetes has noticed that, and the new worker has read the cluster without it. */
async function replaceWorkerWhileOff(worker: CommandProcess, writer: ApiWriter, file: string): Promise<void> {
  await worker.kill()
  const { acknowledged } = writer
  const isNoticed = async (): Promise<boolean> => !isReady(await cluster.api.ok('GET', `/api/v1/nodes/${FIRST}`))
  await waitUntil(isNoticed, { for: `${FIRST} to be not Ready`, ...PATIENTLY })

  await startWorker()
  const plan = await commands.run(['plan', '--file', file, '--output', 'json'])
  expect.soft(JSON.parse(plan.stdout || '{}').nodeCount, plan.stdout + plan.stderr).toBe(CONTROL_NODES.length)

  expect(cluster.nodes.filter(({ isOn }) => !isOn).map(({ name }) => name)).toEqual([FIRST])
  expect(writer.acknowledged).toBeGreaterThan(acknowledged)
  driver.keptOff.delete(FIRST)
}

it('CKS-13, CKS-26 resizes three control nodes and loses no write, although the worker is killed while one is off', async () => {
  onTestFailed(async () => console.log(await cluster.logs()))
  const file = await writeSpec()
  const worker = await startWorker()
  const writer = new ApiWriter(cluster.api)
  driver.keptOff.add(FIRST)

  const resize = async (): Promise<void> => {
    const rollout = commands.start(['start', '--watch', '--file', file])
    onTestFinished(() => console.log(rollout.stdout, rollout.stderr))
    const off = cloud.untilMachine(FIRST, 'is off', ({ power }) => power === 'stopped', 900_000)
    expect(await Promise.race([off, rollout.ended])).toBeUndefined()
    await replaceWorkerWhileOff(worker, writer, file)
    expect((await rollout.ended).code).toBe(0)
  }
  await bed.expectNoOutage(resize).finally(() => writer.stop())

  const { large, small } = MEMORY_MIB
  expect(await cluster.memoryMiB()).toEqual([large, large, large, small])
  expect(cluster.nodes.map(({ boots }) => boots)).toEqual([2, 2, 2, 1])
  await bed.expectAllToRun()
  for (const node of CONTROL_NODES)
    expect(lostWrites(writer.writes, await numbersStoredAt(serverOf(node), cluster)), node).toEqual([])
  const longest = Math.max(0, ...outagesInSeconds(writer.writes))
  console.log(
    `${writer.acknowledged} of ${writer.writes.length} writes succeeded; longest outage: ${longest.toFixed(1)} s`,
  )
  expect(longest).toBeLessThan(LONGEST_OUTAGE_SECONDS)
})

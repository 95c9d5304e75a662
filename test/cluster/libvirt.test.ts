import { afterAll, beforeAll, expect, it } from 'vitest'
import { parse } from 'yaml'
import { isReady } from '../support/cluster/cluster.ts'
import { WORKER } from '../support/cluster/credentials.ts'
import { LOCAL, OVER_SSH } from '../support/libvirt/hypervisor.ts'
import { DOMAINS, EMULATED, VmCluster } from '../support/libvirt/vm-cluster.ts'
import { CommandBed, type CommandProcess } from '../support/rollout/command.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import { startTemporal, type TemporalServer } from '../support/temporal/temporal.ts'
import { waitUntil } from '../support/wait.ts'

const cluster = new VmCluster()
const { hypervisor } = cluster
const GROWN = { ready: true, cordoned: false, cgroupVersion: 2, cpu: '2', memoryGiB: 2, ephemeralStorageGiB: 5 }
let temporal: TemporalServer
let commands: CommandBed
let worker: CommandProcess

beforeAll(async () => {
  const installed = process.env.NODEROLL_TEST_INSTALLED
  if (!installed) throw new Error('this test needs the installed package; run it with npm run test:cluster')
  await cluster.start()
  temporal = await startTemporal({})
  const access = { programs: ['libvirt'], programTargets: [LOCAL, OVER_SSH] }
  const env = {
    ...(await hypervisor.environment()),
    TEMPORAL_ADDRESS: temporal.address,
    KUBECONFIG: await hypervisor.file('kubeconfig', cluster.credentials.kubeconfigOf(WORKER)),
    NODEROLL_ACCESS_FILE: await hypervisor.file('access.json', JSON.stringify(access)),
  }
  commands = await CommandBed.open(env, installed)
  worker = commands.start(['worker'])
}, 1_200_000)

afterAll(async () => {
  await commands?.close()
  await Promise.all([temporal?.stop(), cluster.stop()])
})

/** Writes the spec of `init`, with other settings for its pool. */
async function specWith(uri: string, settings: object): Promise<string> {
  const init = await commands.run(['init', '--libvirt', uri, '--file', '-'])
  expect(init.code, init.stderr).toBe(0)
  const spec = parse(init.stdout)
  Object.assign(spec.pools.worker, settings)
  // These VMs have no network between pods, and no Services.
  return commands.file('rollout.json', { ...spec, verify: { ...spec.verify, testPod: false } })
}

/** What the guests report. A kernel and a file system keep a little for themselves. */
async function nodes(): Promise<object[]> {
  const inGiB = (kibibytes: string): number => Math.round(Number.parseInt(kibibytes, 10) / 2 ** 20)
  const reports = (await cluster.api.list('/api/v1/nodes')).map(async (node) => ({
    ready: isReady(node),
    cordoned: node.spec.unschedulable === true,
    cgroupVersion: await cluster.cgroupVersionOf(node),
    cpu: node.status.capacity.cpu,
    memoryGiB: inGiB(node.status.capacity.memory),
    ephemeralStorageGiB: inGiB(node.status.capacity['ephemeral-storage']),
  }))
  return Promise.all(reports)
}

it('grows CPUs, memory and disk of two VMs on cgroup v2 with one shutdown each, although the worker is killed while a VM is off', async () => {
  const small = { ...GROWN, cpu: '1', memoryGiB: 1, ephemeralStorageGiB: 3 }
  expect(await nodes()).toEqual([small, small])
  const file = await specWith(OVER_SSH, { offering: '2cpu-2048MiB', rootDiskGiB: 5 })
  const stopped = (): Promise<string> => hypervisor.virsh('list', '--inactive', '--name')

  const flags = '--type clusterRollout --task-queue noderoll --workflow-id resize --output json --input-file'
  const rollout = commands.runProgram(await temporalCli(), ['workflow', 'execute', ...flags.split(' '), file])
  const firstStop = waitUntil(async () => (await stopped()) || null, { ...EMULATED, for: 'a stop', everyMs: 300 })
  const first = await Promise.race([firstStop, rollout.then(({ stdout }) => stdout)])
  expect(first, first).toBe(DOMAINS[0])
  await worker.kill()
  expect(await stopped()).toBe(DOMAINS[0])
  worker = commands.start(['worker'])

  const { stdout } = await rollout
  expect(JSON.parse(stdout).result, stdout).toMatchObject({ outcome: 'done', done: { count: 2 } })
  expect(stdout).not.toContain('pending edits')
  expect(await nodes()).toEqual([GROWN, GROWN])
  expect(await cluster.shutdowns()).toEqual([1, 1])
  expect(await cluster.readyPods()).toBe(2)
})

it('starts a VM with its old size again if the hypervisor cannot start the new one', async () => {
  const [before, shutdowns] = [await nodes(), await cluster.shutdowns()]
  const file = await specWith(LOCAL, { offering: '2cpu-8gib' })

  const { code, stdout, stderr } = await commands.run(['start', '--watch', '--file', file])

  expect(stdout + stderr).toMatch(/Cannot\s+allocate\s+memory/)
  expect(code).toBe(1)
  expect(await nodes()).toEqual(before)
  expect((await cluster.shutdowns()).map((count, index) => count - (shutdowns[index] ?? 0)).sort()).toEqual([0, 1])
  expect(await hypervisor.virsh('list', '--inactive', '--name')).toBe('')
  expect(await cluster.readyPods()).toBe(2)
})

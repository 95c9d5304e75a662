import { readFile, writeFile } from 'node:fs/promises'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { parse, stringify } from 'yaml'
import type { PlanReport } from '../../src/api/activities.ts'
import { ownNameInsteadOf } from '../../src/core/cluster/cluster-name.ts'
import { chosenDriver } from '../../src/local/init/chosen-driver.ts'
import { nameForCluster } from '../../src/local/init/cluster-name.ts'
import { dueWarnings } from '../../src/local/init/due-machines.ts'
import { specText } from '../../src/local/init/spec-text.ts'
import { surveyCluster } from '../../src/local/init/survey.ts'
import { sshOptions } from '../../src/providers/ssh/options.ts'
import { parseRollout } from '../../src/spec/parse.ts'
import { AzureBed, D2, D4 } from '../support/azure/azure-bed.ts'
import { useNewImage } from '../support/azure/new-image.ts'
import { ScaleSetBed } from '../support/azure/scale-set-bed.ts'
import { CloudStackBed } from '../support/cloudstack/cloudstack-bed.ts'
import { describeApiServer } from '../support/kubernetes/kubeadm-pods.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { planOf } from '../support/rollout/jobs.ts'
import { installDriver } from '../support/rollout/own-driver.ts'
import { RolloutBed } from '../support/rollout/rollout-bed.ts'
import { allowTestPod } from '../support/rollout/test-pod-role.ts'
import { freePort } from '../support/run/ports.ts'

describe('noderoll init', () => {
  let bed: RolloutBed

  beforeAll(async () => {
    bed = await RolloutBed.open()
  })
  afterEach(() => bed.clean())
  afterAll(() => bed.close())

  const survey = () => surveyCluster({ kubeconfig: bed.target().kubernetes.kubeconfig })

  /** Returns the written spec, after a worker has confirmed that it is valid and changes no node. */
  async function unchangedSpec() {
    const found = await survey()
    const spec = parse(specText(found))
    await bed.startWorker()
    const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()
    expect([found.warnings, plan.refusals, plan.nodeCount]).toEqual([[], [], 0])
    expect(dueWarnings(found, specText(found))).toEqual([])
    return spec
  }

  it('describes Azure VMs, and only suggests the control plane', async () => {
    await new AzureBed(bed).startCluster({ control: 1 })

    const spec = await unchangedSpec()

    expect(spec.machines.provider).toBe('azure-vm')
    expect(spec.pools).toEqual({ worker: { type: 'worker', offering: D2, rootDiskGiB: 64, maxUnavailable: '10%' } })
    expect(specText(await survey())).toMatch(/# control:.*# etcd:/s)
  })

  async function surveyControlNodes(control: number, url: string, ...args: string[]) {
    const { machines } = await bed.startCluster({ control, workers: 0 })
    for (const { name } of machines) await describeApiServer(bed.kube.api, name, url, ...args)
    return surveyCluster({ kubeconfig: bed.target().kubernetes.kubeconfig, program: await installDriver(bed) })
  }

  it('turns the control plane on if the cluster has no other nodes', async () => {
    const found = await surveyControlNodes(3, bed.kube.url, '--etcd-servers=https://127.0.0.1:2379')
    await Promise.all([bed.startWorker(), allowTestPod(bed)])

    const spec = parse(specText(found).replace('offering: small', 'offering: large'))
    const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()

    expect([found.warnings, plan.refusals, plan.nodeCount]).toEqual([[], [], 3])
  })

  it.each([
    [1, /acceptApiDowntime: true.*localMembers: true.*on c-1 .*etcd.apiServers/],
    [2, /add a third.*localMembers: true.*on c-1, c-2 .*etcd.apiServers/],
  ])('asks in one message for all that %i control nodes lack, and confirms nothing itself', async (count, asks) => {
    const found = await surveyControlNodes(count, `https://127.0.0.1:${await freePort()}`)
    const { etcd, acceptApiDowntime } = parse(specText(found))

    expect(found.warnings).toEqual([expect.stringMatching(asks)])
    expect([etcd, acceptApiDowntime]).toEqual([{ provider: 'etcd-api-server' }, undefined])
    expect(parse(specText(found).replace('# localMembers', 'localMembers')).etcd.localMembers).toBe(true)
  })

  it('writes no spec that validate would reject', async () => {
    await bed.startCluster({ workers: 1 })
    const found = { ...(await survey()), machines: { provider: 'ssh', options: {}, advice: [] } }

    expect(() => specText(found)).toThrow(/could not write a valid spec.*machines.inventory/s)
  })

  it('describes scale sets with different sizes', async () => {
    await new ScaleSetBed(bed).startScaleSets({ web: { capacity: 1 }, big: { capacity: 1, size: D4 } })

    const spec = await unchangedSpec()

    expect(spec.machines).toMatchObject({ provider: 'azure-vmss', scaleSets: ['big', 'web'] })
    expect(Object.values(spec.pools)).toMatchObject([
      { select: { machines: ['web'] }, offering: D2 },
      { select: { machines: ['big'] }, offering: D4 },
    ])
    spec.pools['worker-pool-2'].offering = D2
    await allowTestPod(bed)
    const { findings }: PlanReport = await (await bed.startType('planRollout', spec)).result()
    expect(findings).toContainEqual(expect.objectContaining({ code: 'smallerNodes' }))
    const end = await bed.endOf(await bed.start({ ...spec, cluster: 'prod', verify: { settle: 0 } }))
    expect(end).toMatchObject({ result: { outcome: 'done', account: { total: 2, changed: 1 } } })
  })

  it('writes the section etcd if a worker node runs a member', async () => {
    await bed.startCluster({ control: 2, workers: 1 })
    const servers = bed.cluster.machines.map(({ ip }) => `https://${ip}:2379`)
    await describeApiServer(bed.kube.api, 'c-1', bed.kube.url, `--etcd-servers=${servers}`)

    const found = await surveyCluster({
      kubeconfig: bed.target().kubernetes.kubeconfig,
      program: await installDriver(bed),
    })

    expect(parse(specText(found)).etcd).toEqual({ provider: 'ssh' })
    expect(found.warnings).toEqual([expect.stringContaining('etcd also runs on w-1')])
  })

  it.each([
    [['w-1', 'w1'], 'warning', 'unknownMachine'],
    [['w1'], 'refusal', 'emptyPool'],
  ])('leaves a list of machines that the plan checks after an edit: %j', async (machines, level, code) => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()

    const { findings } = await planOf(bed, bed.spec({ pools: { worker: { select: { machines }, offering: 'large' } } }))

    expect(findings).toContainEqual(expect.objectContaining({ level, code, reason: expect.stringMatching(/ w1$/) }))
  })

  it('says so if its spec would change machines without an edit', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    await bed.startWorker()

    const found = await survey()
    const plan: PlanReport = await (await bed.startType('planRollout', parse(specText(found)))).result()

    expect(plan.nodeCount).toBe(2)
    expect(dueWarnings(found, specText(found))).toEqual([expect.stringMatching(/change 2 machines .*13.0.1 → 13.1.0/)])
  })

  it('finds the cluster in CloudStack, and keeps the stored name and pools', async () => {
    const cloudStack = new CloudStackBed(bed)
    await cloudStack.startCluster({ workers: 2 })
    expect(await unchangedSpec()).toMatchObject({
      machines: { provider: 'cloudstack', cluster: 'prod' },
    })

    const pools = { canary: { type: 'worker', select: { labels: { 'kubernetes.io/hostname': 'w-2' } } } } as const
    await cloudStack.roll({ rollout: false, pools })

    expect(parse(specText(await survey()))).toMatchObject({ cluster: 'prod', pools })
  })

  it("names a cluster with kubeadm's usual context after CloudStack, or else after its uid", async () => {
    await new CloudStackBed(bed).startCluster({ workers: 1 })
    const usual = bed.target().kubernetes.kubeconfig ?? ''
    const [kubeconfig, name] = [`${usual}.kubeadm`, 'kubernetes-admin@kubernetes']
    const file = parse(await readFile(usual, 'utf8'))
    await writeFile(
      kubeconfig,
      stringify({ ...file, 'current-context': name, contexts: [{ ...file.contexts[0], name }] }),
    )

    expect((await surveyCluster({ kubeconfig })).cluster).toBe('prod')
    expect((await surveyCluster({ kubeconfig, ssh: true })).cluster).toMatch(/^kubernetes-[\da-f]{8}$/)
  })

  it('ends with the advice to repeat it if the provider did not list the machines', async () => {
    await bed.startCluster({ workers: 1 })
    const KUBECONFIG = bed.target().kubernetes.kubeconfig ?? ''
    const commands = await CommandBed.open({ KUBECONFIG, NODEROLL_PROGRAM_PVE_TOKEN: 'incomplete' })
    onTestFinished(() => commands.close())

    const { code, stdout, stderr } = await commands.run(['init', '--proxmox', `https://127.0.0.1:${await freePort()}`])

    expect([code, stderr]).toEqual([0, expect.stringContaining('the token is missing or incomplete')])
    expect(stdout).toMatch(/noderoll init --force.*\n$/)
    expect(stdout).not.toMatch(/noderoll (plan|run)/)
  })

  it('lists other nodes as SSH hosts, and replaces no file', async () => {
    await bed.startCluster({ control: 1, workers: 1 })
    const commands = await CommandBed.open({ KUBECONFIG: bed.target().kubernetes.kubeconfig ?? '' })
    try {
      const { stdout, stderr } = await commands.run(['init', '--file', '-'])
      await commands.file('rollout.yaml', 'mine')

      expect(stderr).toContain('the spec uses the provider ssh')
      const parsed = parseRollout(parse(stdout))
      const { masters, nodes } = sshOptions.parse(parsed.ok && parsed.value.target.machines.options)
      expect(masters).toEqual([expect.stringMatching(/^c-1=[\d.]+$/)])
      expect(nodes).toEqual([expect.stringMatching(/^w-1=[\d.]+$/)])
      expect(await commands.run(['init'])).toMatchObject({ code: 2, stderr: expect.stringContaining('--force') })
    } finally {
      await commands.close()
    }
  })
})

it.each([
  ['kubernetes-admin@prod', 'prod'],
  ['Prod_EU (old)', 'prod-eu-old'],
  ['生产', 'cluster-3f2a9c1e'],
  ['kubernetes-admin@kubernetes', 'kubernetes-3f2a9c1e'],
  ['kubernetes-admin@cluster.local', 'cluster.local-3f2a9c1e'],
  ['default', 'default-3f2a9c1e'],
  ['cluster-20270104', 'cluster-20270104-3f2a9c1e'],
])('init names the cluster of the context %s %s', async (context, name) => {
  const identity = async () => '3f2a9c1e-7b1d-4c55-9a10-0d6f2e8b4a77'

  expect(await nameForCluster({ context, atProvider: undefined, identity })).toBe(name)
  expect(ownNameInsteadOf(name, [await identity()])).toBeNull()
})

it.each([
  ['https://pve1:8006', 'https://pve1:8006'],
  ['https://10.0.0.2:8006/#v1:0:18:4:::::::', 'https://10.0.0.2:8006'],
  ['https://[fd00::2]:8006/api2/json', 'https://[fd00::2]:8006/api2/json'],
])('init --proxmox %s names the driver without a path', (url, target) => {
  expect(chosenDriver({ proxmox: [url] })?.options).toEqual({ program: 'proxmox', targets: [target] })
})

it.each(['pve1', 'http://pve1:8006', 'https://root:secret@pve1:8006', 'https://pve1/?token=secret'])(
  'init refuses --proxmox %s, and does not repeat it',
  (url) => expect(() => chosenDriver({ proxmox: [url] })).toThrow(/^--proxmox must be a URL(?!.*secret)/),
)

it.each([
  [{ vsphere: true }, 'vsphere'],
  [{ vsphere: 'https://vcenter.example.com/sdk' }, 'vsphere'],
  [{ hetzner: true }, 'hetzner'],
] as const)('init takes %j for --program %s', (options, program) => {
  const env = { GOVC_URL: 'vcenter.example.com' }

  expect(chosenDriver(options, env)).toEqual(chosenDriver({ program }, env))
})

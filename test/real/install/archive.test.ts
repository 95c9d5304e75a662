import { readFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { checkAndDrain } from '../../support/archive/check-and-drain.ts'
import { followingVm } from '../../support/archive/follow-vm.ts'
import { outputOf, UnpackedArchive } from '../../support/archive/unpacked-archive.ts'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'
import { OVER_SSH, TestHypervisor } from '../../support/libvirt/hypervisor.ts'
import { startDomain } from '../../support/libvirt/small-domain.ts'
import { resizeFromArchive } from '../../support/platforms/journeys.ts'
import { FakeProxmox } from '../../support/proxmox/fake-proxmox.ts'
import { TEST_ACCESS } from '../../support/rollout/access.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { freePort } from '../../support/run/ports.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { SimulatedVCenter } from '../../support/vsphere/simulated-vcenter.ts'
import { waitUntil } from '../../support/wait.ts'

const archive = new UnpackedArchive()
beforeAll(() => archive.install('ssh', 'ssh-keygen', 'nsenter', 'env', 'sh', 'cat', 'rm', 'sleep'))
afterAll(() => archive.remove())

const sized = (offering: string) => ({ pools: { worker: { offering } }, machineTimeout: '3m', batchTimeout: '10m' })

function variablesOf({ arm }: AzureBed): Record<string, string> {
  const names = Object.keys(process.env).filter((name) => /^(NODEROLL_AZURE_|AZURE_TOKEN_CREDENTIALS)/.test(name))
  return { ...arm.identityEnvironment, ...Object.fromEntries(names.map((name) => [name, `${process.env[name]}`])) }
}

describeRollout('the archive, without node and temporal on the PATH', {}, (bed) => {
  const cpus = async () => (await bed.nodes()).map(({ status }) => status.capacity.cpu)
  const systemUuid = async (): Promise<string> => Object((await bed.node('w-1')).status.nodeInfo).systemUUID

  it('checks and drains a cluster as a plugin of kubectl', async () => {
    await bed.startCluster({ workers: 2 })
    const computer = await archive.computer({ KUBECONFIG: await bed.kube.kubeconfigFile('admin') })

    expect(await checkAndDrain(bed, computer)).toEqual(['w-2'])
  })

  it('resizes an Azure VM', async () => {
    const azure = new AzureBed(bed)
    await azure.startCluster()

    await archive.roll(azure.spec(sized(D4)), variablesOf(azure))

    expect(await cpus()).toEqual(['4', '4'])
  })

  it('replaces the instance of a scale set', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 1 } })
    const [old] = await bed.nodes()
    useNewImage(azure)

    await archive.roll(azure.spec({ pools: { worker: {} } }), variablesOf(azure))

    expect((await bed.nodes()).map(({ metadata }) => metadata.name === old?.metadata.name)).toEqual([false])
  })

  it('resizes a VM of CloudStack', async () => {
    const stack = new CloudStackBed(bed)
    await stack.startCluster({ workers: 2 })

    await archive.roll(stack.spec(sized('large')), stack.cloudStack.environment)

    expect(await cpus()).toEqual(['4', '4'])
  })

  it('patches hosts over SSH, with its recipe', async () => {
    const ssh = new HostsBed(bed)
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('tool', 1))
    await repository.publish([aPackage('tool', 2)])

    await archive.roll(spec, ssh.hosts.environment)

    for (const host of [first, second]) expect((await host.run('cat /opt/tool/version')).trim()).toBe('2')
  })

  it('resizes a domain of libvirt', async () => {
    const hypervisor = new TestHypervisor()
    onTestFinished(() => hypervisor.stop())
    await hypervisor.start()
    const offerings = [
      { name: 'small', cpu: 2, memoryMiB: 64 },
      { name: 'large', cpu: 2, memoryMiB: 128 },
    ]
    const cluster = await bed.startCluster({ workers: 1, offerings })
    const id = await startDomain(hypervisor, { uuid: await systemUuid() })
    const env = await hypervisor.environment()
    const PATH = [env.PATH?.split(delimiter)[0], archive.path].join(delimiter)
    const machines = { provider: 'program', program: 'libvirt', targets: [OVER_SSH] }
    const read = async () => {
      const info = await hypervisor.virsh('dominfo', id)
      return { isRunning: info.includes('running'), offering: info.includes('131072 KiB') ? 'large' : 'small' }
    }

    await followingVm(cluster, read, () =>
      archive.roll(bed.spec({ machines, ...sized('2cpu-128mib') }), { ...env, PATH }),
    )

    expect(await read()).toEqual({ isRunning: true, offering: 'large' })
  })

  it('rehearses on Proxmox, writes a spec, and resizes a VM', async () => {
    const pve = new FakeProxmox()
    onTestFinished(() => pve.stop())
    await pve.start()
    const commands = await archive.computer({
      ...pve.env,
      PATH: archive.path,
      KUBECONFIG: await bed.kube.kubeconfigFile(),
    })
    const noderoll = async (line: string) => outputOf(await commands.runProgram('noderoll', line.split(' ')))
    const rehearsal = await noderoll(`rehearse proxmox --target ${pve.url} --id 101 --offering 4cpu-4gib --yes`)
    expect(rehearsal).toContain('The driver has passed')
    const offerings = [
      { name: 'small', cpu: 2, memoryMiB: 2048 },
      { name: 'large', cpu: 4, memoryMiB: 4096 },
    ]
    const cluster = await bed.startCluster({ workers: 1, offerings })
    await pve.vmAfter(`vm.config['smbios1'] = 'uuid=${await systemUuid()}'`)
    const read = async () => {
      const { status, cores } = await pve.vmAfter()
      return { isRunning: status === 'running', offering: cores === '4' ? 'large' : 'small' }
    }

    await noderoll(`init --proxmox ${pve.url}`)
    const spec = await readFile(join(commands.folder, 'rollout.yaml'), 'utf8')
    await commands.file('rollout.yaml', spec.replace('2cpu-2gib', '4cpu-4gib'))
    await followingVm(cluster, read, () => noderoll('run --yes'))

    expect(await pve.vmAfter()).toMatchObject({ status: 'running', cores: '4', memory: '4096' })
    expect(await cpus()).toEqual(['4'])
  })

  it.each([
    ['vSphere', SimulatedVCenter.start],
    ['Hetzner Cloud', startHetzner],
  ])('finds %s with plain init, and resizes a VM', async (_, startPlatform) => {
    await resizeFromArchive(await startPlatform(), bed, archive)

    expect(await cpus()).toEqual(['4'])
  })

  it('runs a shared worker, which resizes simulated machines and stops at SIGTERM', async () => {
    await bed.startCluster({ workers: 2 })
    const commands = await archive.computer()
    const port = await freePort()
    const flags = ['--address', bed.address, '--namespace', bed.namespace, '--task-queue', bed.taskQueue]
    const env = {
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', TEST_ACCESS),
      NODEROLL_HEALTH_PORT: `${port}`,
    }
    const worker = commands.startProgram('noderoll', ['worker', ...flags], env)
    await waitUntil(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok, { for: 'the worker to be ready' })

    expect(await bed.roll(sized('large'))).toMatchObject({ result: { outcome: 'done' } })

    expect(await cpus()).toEqual(['4', '4'])
    worker.signal('SIGTERM')
    expect(await worker.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('Worker stopped') })
  })
})

it('lets a driver trust the CAs of the system', async () => {
  const pve = new FakeProxmox()
  onTestFinished(() => pve.stop())
  await pve.start()
  const { NODEROLL_PROGRAM_PVE_TOKEN = '', NODEROLL_PROGRAM_PVE_CA: SSL_CERT_FILE = '' } = pve.env
  const commands = await archive.computer({ NODEROLL_PROGRAM_PVE_TOKEN, SSL_CERT_FILE })
  const args = ['rehearse', 'proxmox', '--target', pve.url, '--id', '101', '--offering', '4cpu-4gib']

  expect((await commands.runProgram('noderoll', args)).stdout).toContain('The rehearsal stops spare')
  expect((await commands.startProgram('noderoll', args, { NODE_USE_SYSTEM_CA: '0' }).ended).stdout).toContain(
    'self-signed',
  )
})

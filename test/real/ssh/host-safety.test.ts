import { writeFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

const WORKERS = ['w-1', 'w-2']
const CONTROL = ['c-1', 'c-2', 'c-3']

describeRollout('what noderoll proves about a host', { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)
  const planOf = async (spec: RolloutRequest): Promise<PlanReport> =>
    (await bed.startType('planRollout', spec)).result()
  const versions = () => Promise.all(ssh.hosts.hosts.map((host) => host.run('tail -c 1 /usr/local/bin/kubelet')))

  /** Starts hosts that run version 1 of the kubelet, and a release with version 2. */
  async function start(role: 'nodes' | 'masters', names: readonly string[]): Promise<void> {
    await ssh.start({ [role]: names })
    await ssh.release.install({ [role]: { kubelet: { version: '1' } } })
    await Promise.all(ssh.hosts.hosts.map((host) => ssh.release.startOn(host, ['kubelet'])))
    await ssh.release.install({ [role]: { kubelet: { version: '2' } } })
    await bed.startWorker()
  }

  /** The Node w-1 reports a machine that is not its host. */
  async function moveNode(): Promise<void> {
    const { ids, booted } = ssh.hosts.host('w-1')
    const other = { ...ids, bootId: 'another-boot', machineId: 'another-machine', systemUuid: '' }
    await bed.cluster.kubelets.runOn([{ name: 'w-1', ids: other, booted }])
  }

  it('refuses swapped addresses, a host of another cluster, and a host that it cannot read', async () => {
    await start('nodes', WORKERS)
    const [first, second] = ssh.hosts.hosts.map(({ address }) => address)
    const swapped = { nodes: [`w-1=${second}`, `w-2=${first}`] }
    const message = expect.stringContaining(`host w-1 at ${second} is the Node w-2, not w-1`)

    expect((await planOf(ssh.spec({}, swapped))).refusals).toContainEqual(message)
    expect(await ssh.roll({ reboot: true, nodes: ['w-1'] }, swapped)).toMatchObject({
      type: 'SettingsRefused',
      message,
    })
    await moveNode()
    expect((await planOf(ssh.spec())).refusals).toEqual([expect.stringMatching(/w-1 .* nor any other Node/)])
    await writeFile(ssh.hosts.knownHostsFile, '')
    await Promise.all(ssh.hosts.hosts.map((host) => host.cutPower()))
    expect(await planOf(ssh.spec())).toMatchObject({
      refusals: WORKERS.map((name) => expect.stringContaining(`host ${name} could not be read`)),
      pools: [{ outOfDate: 2 }],
    })
    expect(ssh.hosts.hosts.map(({ boots }) => boots)).toEqual([1, 1])
  })

  it('restarts nothing if the inventory changes during the drain', async () => {
    await start('nodes', WORKERS)
    const inventory = `${ssh.release.folder}/hosts.ini`
    const write = (names: readonly string[]) =>
      writeFile(
        inventory,
        `[nodes]\n${ssh.hosts.hosts.map(({ address }, at) => `${names[at]} ansible_host=${address}\n`).join('')}`,
      )
    await write(WORKERS)
    bed.beforeStep = async (step) => {
      if (step === 'installServices') await write(WORKERS.toReversed())
    }

    const end = await bed.roll({ machines: { provider: 'ssh', inventory, release: ssh.release.folder } })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('is the Node w-2, not w-1') })
    expect(await versions()).toEqual(['1', '1'])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('K2 stops at the first host in masters whose new kubelet does not reach the API server', async () => {
    await start('masters', CONTROL)
    bed.beforeStep = async (step, { node }) => {
      if (step === 'installServices' || step === 'revertServices')
        bed.cluster.kubelets.script(node?.machineName ?? '', { cannotReachApiServer: step === 'installServices' })
    }

    const end = await ssh.roll({ verify: { timeout: '10s', settle: 0 } })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('the kubelet has not reported') })
    expect(await versions()).toEqual(['1', '1', '1'])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('KTRW-08 restarts the kubelets of hosts with a static etcd pod one at a time, whatever their group is', async () => {
    await start('nodes', CONTROL)
    for (const host of ssh.hosts.hosts)
      for (const name of ['etcd', 'kube-apiserver']) await host.write(`/etc/kubernetes/manifests/${name}.yaml`, '')
    const cordoned: number[] = []
    bed.beforeStep = async (step) => {
      if (step === 'verifyHealth') cordoned.push((await bed.nodes()).filter(isCordoned).length)
    }

    const end = await ssh.roll({}, { serial_nodes: 3 })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect([cordoned, await versions()]).toEqual([
      [1, 1, 1],
      ['2', '2', '2'],
    ])
  })
})

import { expect, it } from 'vitest'
import { Dice } from '../../compatibility/plans/dice.js'
import { ODDITIES, type Oddity } from '../../compatibility/plans/oddities.js'
import { labelWorkers } from '../../compatibility/plans/platforms.js'
import { RecordedAnswers } from '../../compatibility/plans/recorded-answers.js'
import { PATIENT } from '../../compatibility/upgrade-bed.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { HostsBed } from '../../support/ssh/hosts-bed.js'

const NODES = ['w-1', 'w-2', 'w-3', 'w-4']
const OLD = { kubelet: { version: '1' }, containerd: { version: '1' } }
const NEW = { kubelet: { version: '2' }, containerd: { version: '1' } }

describeRollout('for seeded hosts, noderoll answers as the release does', { keepsWorker: true }, (bed) => {
  const answers = new RecordedAnswers(bed, 'ssh')
  const ssh = new HostsBed(bed)

  /** Gives each host no services, old services or new services, and lets some hosts ask for a reboot. */
  async function start(dice: Dice, roles: object, oddities: readonly Oddity[]): Promise<void> {
    await ssh.start({ ...roles, nodes: NODES })
    await labelWorkers(bed, dice, { control: 0, worker: NODES.length, batch: 0 })
    const installed = dice.shuffle([null, OLD, OLD, NEW])
    const asksForReboot = dice.shuffle(ssh.hosts.hosts).slice(0, 2)
    for (const [at, name] of NODES.entries()) {
      const services = installed[at]
      if (!services) continue
      await ssh.release.install({ nodes: services })
      await ssh.release.startOn(ssh.hosts.host(name), Object.keys(services))
    }
    for (const host of ssh.hosts.hosts) {
      await host.run("bash -c 'rm -f /run/reboot-required /usr/{,local/}{,s}bin/{needrestart,needs-restarting,zypper}'")
      await host.write('/etc/kernel/postinst.d/unattended-upgrades', 'touch /var/run/reboot-required')
      if (asksForReboot.includes(host)) await host.run('touch /run/reboot-required')
    }
    await ssh.release.install({
      nodes: NEW,
      ...('etcd' in roles && { etcd: { etcd: { version: '1' } }, masters: { 'kube-scheduler': { version: '1' } } }),
    })
    const nodes = dice.shuffle(NODES)
    for (const [at, oddity] of oddities.entries())
      await ODDITIES[oddity](bed, nodes[at] ?? '', { stop: (name) => ssh.hosts.host(name).cutPower() })
    await answers.startWorker()
  }

  it.each<[string, object, Oddity[]]>([
    ['workers', {}, ['marked', 'excluded', 'notReady']],
    ['several roles', { etcd: ['c-1', 'w-1', 'w-2'], masters: ['c-1', 'w-1'] }, ['cordoned']],
  ])('plans for %s', async (name, roles, oddities) => {
    const dice = new Dice(name)
    await start(dice, roles, oddities)
    const some = (): string[] => dice.shuffle(NODES).slice(0, 2)
    const jobs: Record<string, [object, Record<string, string | string[]>?]> = {
      release: [{}],
      'several at once': [{}, { serial_all: '100%' }],
      'growing batches': [{ zones: 'together' }, { serial_nodes: ['1', '50%'] }],
      'only stores': [{ rollout: false }],
      settings: [{ pools: { worker: { offering: 'large' } } }],
      nodes: [{ nodes: some() }],
      skipNodes: [{ skipNodes: some() }],
      limit: [{ limit: 2 }],
      reboot: [{ reboot: true }, { serial_all: '50%' }],
      'reboot of some': [{ reboot: true, skipNodes: ['w-4'], limit: 2 }],
      'reboot of workers': [{ reboot: true, only: ['worker'] }],
      'reboot if required': [{ reboot: 'ifRequired' }],
      replace: [{ reboot: 'replace' }],
      undo: [{ undo: true }],
    }

    for (const [job, [fields, options]] of Object.entries(jobs)) {
      const spec = ssh.spec({ ...PATIENT, ...fields }, options)
      if ('reboot' in fields) Object.assign(spec.machines, { release: undefined })
      answers.expectSame(`${name}: ${job}`, await answers.ask('planRollout', spec))
    }
  })

  it('the order of the restarts', async () => {
    await start(new Dice('order'), {}, ['excluded'])
    const before = await ssh.starts('kubelet')

    const end = await ssh.roll(PATIENT)

    const after = await ssh.starts('kubelet')
    const restarted = NODES.filter((_, at) => after[at] !== before[at])
    const times = await Promise.all(restarted.map(async (name) => ({ name, at: await ssh.startedAt('kubelet', name) })))
    expect(end.kind).toBe('completed')
    answers.expectSame('order', { end, restarts: times.sort((a, b) => a.at - b.at).map(({ name }) => name) })
  })
})

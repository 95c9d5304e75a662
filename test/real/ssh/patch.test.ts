import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { variants } from '../../support/run/variants.ts'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { PATCHED_SYSTEMS } from '../../support/ssh/patch-host.ts'
import { waitUntil } from '../../support/wait.ts'

const SYSTEMS = [PATCHED_SYSTEMS[0], ...variants(...PATCHED_SYSTEMS.slice(1))]
const DONE = { kind: 'completed', result: { outcome: 'done' } }
/** The SSH server has one child process for each connection. */
const END_CONNECTIONS = 'kill -KILL $(pgrep -P "$(systemctl show -p MainPID --value ssh)")'

describeRollout('the recipe patch', {}, (bed) => {
  async function cordoned(): Promise<string[]> {
    return (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  }

  it.each(SYSTEMS)(
    'survives a killed worker, a lost connection and a power cut during an installation with %s on %s',
    async (manager, system) => {
      const { repository, first, second, roll } = await startWithPackages(
        new HostsBed(bed, system),
        manager,
        aPackage('glibc', 1),
        aPackage('kubelet', 1),
      )
      const barrier = new Barrier('glibc')
      const after = `${barrier.script}; touch /run/reboot-required`
      await repository.publish([aPackage('glibc', 2, { after }), aPackage('kubelet', 2)])
      await Promise.all([barrier.close(first), barrier.close(second)])
      const worker = await bed.startWorkerProcess()
      const ended = roll()

      await barrier.reached(first)
      worker.kill()
      await bed.startWorker()
      await waitUntil(() => first.run(END_CONNECTIONS), { for: 'the connection of the next worker' })
      await barrier.open(first)
      await barrier.reached(second)
      await second.cutPower()
      await second.boot()

      expect(await ended).toMatchObject({ kind: 'failed', message: expect.stringMatching(/w-2.*interrupted/s) })
      expect(await cordoned()).toEqual(['w-2'])

      await barrier.open(second)
      expect(await roll()).toMatchObject(DONE)

      for (const host of [first, second]) {
        expect(await repository.installedOn(host)).toBe('glibc=2 kubelet=1')
        expect(await host.run(`cat ${SCRIPT_LOG}`)).toBe('glibc=2')
      }
      expect([first.boots, second.boots]).toEqual([2, 3])
      expect(await cordoned()).toEqual([])
    },
  )

  it.each(SYSTEMS)(
    'keeps a bad package at the first node over retries, until the repository of %s on %s is repaired',
    async (manager, system) => {
      const { repository, first, second, spec, roll } = await startWithPackages(
        new HostsBed(bed, system),
        manager,
        aPackage('openssl', 1),
        aPackage('zlib', 1),
      )
      repository.keepsOldVersions = true
      await repository.publish([aPackage('openssl', 2, { after: 'exit 1' })])
      await bed.startWorker()
      const command = ['ssh', `root@${first.address}`, '/var/lib/noderoll/tasks/patch/state/revert-packages']
      const hosts = [{ name: 'w-1', effect: { packages: [{ name: 'openssl' }] } }]
      const result = {
        remedies: [{ kind: 'repair' }, { command }, { kind: 'accept' }],
        openChanges: [{ failure: { hosts } }],
      }

      for (const _ of ['rollout', 'retry', 'second retry']) {
        expect(await roll()).toMatchObject({ kind: 'failed', message: expect.stringContaining('w-1'), result })
        expect(await cordoned()).toEqual(['w-1'])
        expect(await repository.installedOn(second)).toBe('openssl=1 zlib=1')
      }

      await first.run(`${command.at(-1)} && : >${SCRIPT_LOG}`)
      expect(await roll()).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('[openssl]') })

      await repository.publish([aPackage('openssl', 3), aPackage('zlib', 2)])
      const task = { name: 'patch' as const, exclude: ['zlib'] }
      expect(await bed.endOf(await bed.start({ ...spec, task }))).toMatchObject(DONE)

      for (const host of [first, second]) {
        expect(await repository.installedOn(host)).toBe('openssl=3 zlib=1')
        expect(await host.run(`cat ${SCRIPT_LOG}`)).toBe('openssl=3')
      }
      expect(await cordoned()).toEqual([])
    },
  )
})

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { detailsIn } from '../../../src/core/tasks/answer.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { aKernel, installKernel, kernelsOn, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'

const PIN = 'mkdir -p /etc/noderoll && uname -r >/etc/noderoll/pinned-kernel'
const LONG_AGO = new Date('2022-04-21T17:16:08Z')
const OLD_INDEX = 'old index: the repositories of the distribution last changed on 2022-04-21'

describe.each(PATCHED_SYSTEMS)('a host that gets no updates, with %s on %s', (manager, system) => {
  const patch = new PatchHost(manager, system)
  const libc = aPackage(manager === 'apt' ? 'libc6' : 'glibc', 1)
  const sources = manager === 'apt' ? '/etc/apt/sources.list' : '/etc/yum.repos.d/example.repo'

  async function warnings(): Promise<readonly string[]> {
    expect(await patch.run('check', '')).toMatch(/^current/)
    return detailsIn(patch.output).warnings ?? []
  }

  it('names an old index beside a fresh one of a vendor, but not beside fresh security updates', async () => {
    const packages = [libc, aPackage('openssl', 1), aPackage('tool', 1)]
    const { host, repository } = await patch.has(...packages)
    repository.date = new Date(Date.now() - 89 * 86_400_000)
    await repository.publish([])
    expect(await warnings()).toEqual([])

    const frozen = await patch.repositoryWith()
    frozen.date = LONG_AGO
    await frozen.publish(packages)
    await host.run(`sed -i 's,${repository.url},${frozen.url},' ${sources}`)
    const other = await patch.repositoryWith(aPackage('tool', 1))
    await other.addSignedTo(host, 'example-other', 'valid')
    expect(await warnings()).toEqual([expect.stringContaining(OLD_INDEX)])

    await other.publish([aPackage('openssl', 1)])
    expect(await warnings()).toEqual([])
  })

  it('names a pinned kernel, and installs no other until the pin is deleted', async () => {
    const { host, repository } = await patch.has(aPackage('tool', 1))
    await repository.publish(aKernel(manager, 1))
    await installKernel(host, manager, 4)
    await repository.publish([...aKernel(manager, 2), aPackage('tool', 2)])
    await patch.run('prepare')

    await host.run(PIN)
    await patch.run('apply')

    expect([await kernelsOn(host), await host.run('cat /opt/tool/version')]).toEqual([[1], '2'])
    expect(await warnings()).toEqual([expect.stringContaining(`stays on ${releaseOf(manager, 1)}`)])
    expect(patch.output).toMatch(/left out: (kernel|linux-image-amd64)$/)
    await host.run('rm /etc/noderoll/pinned-kernel')
    await patch.run('apply')
    expect(await kernelsOn(host)).toEqual([1, 2])
  })

  if (manager === 'apt')
    it('reads the date of each suite of one mirror, and names a mirror without a date', async () => {
      const { host, repository } = await patch.has(libc)
      const read = async (file: string): Promise<string> => (await fetch(repository.url + file)).text()
      const list = `main/binary-${await host.run('dpkg --print-architecture')}/Packages`
      const addSuite = async (suite: string, date: Date): Promise<void> => {
        repository.date = date
        await repository.publish([])
        await host.write(`/srv/my_mirror/dists/${suite}/${list}`, await read('Packages'))
        await host.write(`/srv/my_mirror/dists/${suite}/Release`, (await read('Release')).replace('Packages', list))
        await host.run(`echo 'deb [trusted=yes] mirror+file:/srv/mirrors ${suite} main' >>${sources}`)
      }
      await host.write('/srv/mirrors', 'file:/srv/my_mirror\n')
      await host.write('/srv/flat/Packages', await read('Packages'))
      await host.write(sources, 'deb [trusted=yes] file:/srv/flat ./\n')
      expect(await warnings()).toEqual([expect.stringContaining('have no date')])

      await addSuite('stable', LONG_AGO)
      expect(await warnings()).toEqual([expect.stringContaining(OLD_INDEX)])

      await addSuite('stable-security', new Date())
      expect(await warnings()).toEqual([])
    })
  else
    it('names a locked minor release, but no major one', async () => {
      const { host } = await patch.has(libc)
      await host.write('/var/lib/rhsm/cache/releasever.json', '{"releaseVer": null}')
      expect(await warnings()).toEqual([])

      for (const [file, text] of Object.entries({
        '/var/lib/rhsm/cache/releasever.json': '{"releaseVer": "9.2"}',
        '/etc/dnf/dnf.conf': '[main]\nreleasever = 9.2\n',
        '/etc/dnf/vars/releasever': '9.2\n',
      })) {
        await host.write(file, text)
        expect(await warnings()).toEqual([expect.stringMatching(`^locked release: .* of 9.2, as ${file} shows`)])
      }
    })
})

describeRollout('a frozen mirror and a pinned kernel', {}, (bed) => {
  it('pass --strict, and are in each plan and report, also if nothing is to do', async () => {
    const ssh = new HostsBed(bed)
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('libc6', 1))
    await repository.publish(aKernel('apt', 1))
    for (const host of [first, second]) await installKernel(host, 'apt', 4)
    await first.run(PIN)
    repository.date = LONG_AGO
    await repository.publish([aPackage('libc6', 2), ...aKernel('apt', 2)])
    const commands = await commandsFor(spec, ssh.hosts.environment)

    for (const report of ['first.md', 'second.md']) {
      const ran = await commands.run(['run', '--yes', '--strict', '--report', report])

      expect(ran).toMatchObject({ code: 0 })
      for (const text of [ran.stdout.split(/^started /m)[0], await readFile(join(commands.folder, report), 'utf8')]) {
        expect(text).toContain(`w-1, w-2: ${OLD_INDEX}`)
        expect(text).toContain('w-1: pinned kernel: this host stays on 6.1.0-1-amd64')
      }
      expect([await kernelsOn(first), await kernelsOn(second)]).toEqual([[1], [1, 2]])
      expect(await repository.installedOn(first)).toContain('libc6=2')
    }
  })
})

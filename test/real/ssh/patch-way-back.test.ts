import { describe, expect, it } from 'vitest'
import { pretendBootLoader, pretendBootTools } from '../../../simulation/hosts/boot-loader.ts'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import { detailsIn } from '../../../src/core/tasks/answer.ts'
import { variants } from '../../support/run/variants.ts'
import { aKernel, installKernel, kernelsOn, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'
import { ubuntuKernel } from '../../support/ssh/ubuntu-kernels.ts'

const [APT, DEBIAN_13, DNF] = PATCHED_SYSTEMS

/** One package shares only its versions with openssl, and one only its source. */
function openssl(version: number): ExamplePackage[] {
  return [
    aPackage('libssl3', version),
    aPackage('openssl', version, { needs: { libssl3: '1' } }),
    aPackage('ssl-doc', version + 10, { source: 'openssl' }),
  ]
}

describe.each([APT, ...variants(DNF), ...variants(DEBIAN_13)])(
  'the way back from a patch, with %s on %s',
  (manager, system) => {
    const patch = new PatchHost(manager, system)
    const { run } = patch
    const v = (version: number): string => (manager === 'apt' ? `${version}` : `${version}-1`)
    const revert = (what: string): Promise<string> =>
      patch.host.run(`/srv/state/revert-${what} 2>&1 </dev/null || echo failed`)
    const boot = (): Promise<string> => patch.host.run('rm /run/kernel; choose-kernel; uname -r')

    async function month(change: string, ...updates: ExamplePackage[]): Promise<void> {
      await patch.repository.publish(updates)
      await run('apply', change)
    }

    async function reverted(): Promise<string[]> {
      await run('check', '')
      return detailsIn(patch.output).reverted?.map((one) => Object.values(one).join(' ')) ?? []
    }

    it('installs the versions that the repository has dropped, reports them, and leaves them out', async () => {
      const names = ['libstdc++', 'old', 'tool']
      const { host, repository } = await patch.has(...names.map((name) => aPackage(name, 1)))
      await month('may', aPackage('libstdc++', 2), aPackage('tool', 2))
      await month('june', ...names.map((name) => aPackage(name, 3)))
      await host.run('rm -f /var/cache/apt/archives/*.deb')

      expect(await revert('packages tol')).toMatch(/tol is not among .*: libstdc\+\+ old tool\nfailed$/)
      expect(await revert('packages')).toMatch(`neither this host nor its repositories have old=${v(1)}.`)

      expect(await repository.installedOn(host)).toBe('libstdc++=2 old=3 tool=2')
      patch.exclude = 'libstdc++ t*l'
      expect(await reverted()).toEqual([`libstdc++ ${v(3)} june`, `tool ${v(3)} june`])
      expect(patch.output).toMatch(/\ncurrent: left out: libstdc\+\+, tool$/)

      await month('july', aPackage('old', 4))
      expect(await repository.installedOn(host)).toBe('libstdc++=2 old=4 tool=2')
      expect(await host.run('cd /var/cache/noderoll-patch/kept; echo *')).toBe(
        `libstdc++_${v(2)} old_${v(3)} old_${v(4)} tool_${v(2)}`,
      )
    })

    it('takes the packages of a library back together', async () => {
      const { host, repository } = await patch.has(...openssl(1), aPackage('zlib', 1))
      await month('may', ...openssl(2))
      await month('june', ...openssl(3), aPackage('zlib', 2))

      expect(await revert('packages openssl')).toMatch(/The old versions are installed/)

      expect(await repository.installedOn(host)).toBe('libssl3=2 openssl=2 ssl-doc=12 zlib=2')
    })

    it('drops older files for the room of a download, and names the folder if that is not enough', async () => {
      const firmware = (version: number, sizeMiB = 8): ExamplePackage =>
        aPackage('linux-firmware', version, { files: { '/opt/firmware': Buffer.alloc(sizeMiB * 2 ** 20) } })
      const { host, repository } = await patch.has(firmware(1))
      const kept = (): Promise<string> => host.run('cd /var/cache/noderoll-patch/kept; echo *')
      await host.run('mount --mkdir -t tmpfs -o size=22m tmpfs /var/cache/noderoll-patch')
      for (const version of [2, 3]) await month(`month-${version}`, firmware(version))
      await repository.publish([firmware(4, 16)])

      // A retry needs both files.
      await expect(run('prepare', 'month-3')).rejects.toMatchObject({ code: 1 })
      expect(await kept()).toBe(`linux-firmware_${v(2)} linux-firmware_${v(3)}`)
      await expect(run('prepare', 'month-4')).rejects.toMatchObject({
        stdout: expect.stringContaining('delete /var/cache/noderoll-patch/kept'),
      })

      await repository.publish([firmware(5)])
      await run('prepare', 'month-4')
      expect(await kept()).toBe(`linux-firmware_${v(3)}`)
    })

    it('keeps the last good kernel over bad ones, and starts it until the pin ends', async () => {
      const { host, repository } = await patch.has(aPackage('dkms', 1))
      await repository.publish(aKernel(manager, 1))
      await installKernel(host, manager, 9)
      if (manager === 'dnf') await host.run('sed -i s/limit=3/limit=2/ /etc/dnf/dnf.conf')
      for (const kernel of [2, 3]) {
        await month('june', ...aKernel(manager, kernel))
        await boot()
      }
      expect(await kernelsOn(host)).toEqual([1, 2, 3])
      expect(await revert('kernel')).toMatch(/could not make \S+ the default of GRUB.*\nfailed$/)

      await pretendBootTools(host)
      await revert('kernel')

      expect(await boot()).toBe(releaseOf(manager, 1))
      const image = manager === 'apt' ? 'linux-image-6.1.0-3-amd64 6.1.3' : 'kernel 6.1.3-1'
      expect(await reverted()).toEqual(
        expect.arrayContaining([`kernel ${releaseOf(manager, 3)} june`, `${image} june`]),
      )

      await host.run('rm /etc/noderoll/pinned-kernel')
      await month('july')
      expect(await boot()).toBe(releaseOf(manager, 3))

      await repository.publish(aKernel(manager, 4))
      expect(await reverted()).toEqual([])
      expect(detailsIn(patch.output).warnings).toEqual([expect.stringMatching(/^no kernel headers: /)])
    })

    if (manager === 'dnf') {
      it('takes an old version from a repository that keeps it, and obeys task.exclude or refuses', async () => {
        const { host, repository } = await patch.has(aPackage('openssl', 1))
        repository.keepsOldVersions = true
        await expect(month('june', aPackage('openssl', 2, { after: 'exit 1' }))).rejects.toMatchObject({ code: 1 })

        await revert('packages')
        patch.exclude = 'openssl'
        await month('june')
        expect(await repository.installedOn(host)).toBe('openssl=1')

        await host.run('echo disable_excludes=all >>/etc/dnf/dnf.conf')
        expect(await run('check')).toMatch(/^refused: the updates would install openssl despite task.exclude/)
      })

      it('knows that the first kernel of a minor release is older than its updates', async () => {
        const [first, next] = ['4.18.0-553.el8_10.x86_64', '4.18.0-553.16.1.el8_10.x86_64']
        const kernel = (version: string, release: string): ExamplePackage => ({
          name: 'kernel',
          version,
          files: { [`/boot/vmlinuz-${release}`]: 'image' },
        })
        const tool = (version: string): ExamplePackage => ({ name: 'tool', version })
        const { host, repository } = await patch.has(tool('553.el8'), kernel('1', first))
        repository.keepsOldVersions = true
        await pretendBootLoader(host)
        await pretendBootTools(host)
        await month('june', tool('553.16.el8'), kernel('2', next))
        expect(await boot()).toBe(next)

        await revert('kernel')
        await revert('packages')
        expect(await boot()).toBe(first)
        expect(await reverted()).toEqual(expect.arrayContaining([`kernel ${next} june`, 'tool 553.16.el8-1 june']))

        await host.run('rm /etc/noderoll/pinned-kernel')
        await month('july')
        expect(await boot()).toBe(next)
      })
      return
    }

    it('keeps no files of kernels on a host with 4,000 packages', async () => {
      const { host } = await patch.has(aPackage('tool', 1), ...ubuntuKernel(55))
      await pretendBootLoader(host)
      const fields = 'Status: install ok installed\\nArchitecture: all\\nMaintainer: x\\nDescription: x'
      const entry = `Package: libexample-%s\\n${fields}\\nVersion: 1.22.3-1ubuntu0.24\\n\\n`
      await host.run(`printf '${entry}' $(seq 1000 4999) >>/var/lib/dpkg/status`)

      await month('june', aPackage('tool', 2), ...ubuntuKernel(56))

      expect(await host.run('cd /var/cache/noderoll-patch/kept; echo * /srv/state/revert-*')).toBe(
        'tool_2 /srv/state/revert-kernel /srv/state/revert-packages',
      )
    })

    it("takes a half-installed package back from apt's own cache, and reports no older hold", async () => {
      const { host, repository } = await patch.has(aPackage('held', 1), aPackage('kubelet', 1), aPackage('tool', 1))
      await host.run('apt-mark hold held')
      await repository.publish([{ name: 'tool', version: '1:1' }, aPackage('kubelet', 2), aPackage('held', 2)])
      await host.run('apt-get -q update; apt-get -q -y install tool; apt-mark auto tool')
      await expect(month('june', { name: 'tool', version: '1:2', after: 'exit 1' })).rejects.toMatchObject({
        code: 100,
      })
      await host.run('apt-get -q -y install kubelet || :')

      await revert('packages')

      expect(await repository.installedOn(host)).toBe('held=1 kubelet=2 tool=1:1')
      expect(await host.run('dpkg --audit; apt-mark showauto')).toBe('tool')
      patch.exclude = '*'
      expect(await reverted()).toEqual(['tool 1:2 june'])
      expect(patch.output).toMatch(/\ncurrent: left out: /)
    })

    it('refuses a retry whose kernel does not fit beside the last good one', async () => {
      const { host, repository } = await patch.has(aPackage('tool', 1))
      await repository.publish(aKernel(manager, 1))
      await installKernel(host, manager, 3.5)
      await month('june', ...aKernel(manager, 2))
      await boot()

      const refused = month('june', ...aKernel(manager, 3))

      await expect(refused).rejects.toMatchObject({ stdout: expect.stringContaining('MiB in /boot') })
      expect(await kernelsOn(host)).toEqual([1, 2])
    })

    it('gives a new kernel the headers for DKMS, and warns of a host that has lost its metapackage', async () => {
      const headers = (abi: number): ExamplePackage => ({ name: `linux-headers-6.8.0-${abi}-generic`, version: '1' })
      const { host, repository } = await patch.has(aPackage('dkms', 1), headers(55))
      await host.addBootPartition(30)
      await repository.publish(ubuntuKernel(55))
      await host.run('apt-get -q update && apt-get -q -y install linux-generic')
      await pretendBootLoader(host)
      await repository.publish([...ubuntuKernel(56), headers(56)])
      await run('check')
      expect(detailsIn(patch.output).warnings).toBeUndefined()

      await month('june')
      expect(await repository.installedOn(host)).toContain(headers(56).name)

      await host.run('apt-get -q -y purge linux-image-6.8.0-56-generic')
      expect(await reverted()).toContain('linux-image-6.8.0-56-generic 6.8.0.56 june')
      expect(detailsIn(patch.output).warnings).toEqual([expect.stringMatching(/^no new kernels: /)])
    })
  },
)

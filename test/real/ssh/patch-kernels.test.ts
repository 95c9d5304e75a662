import { describe, expect, it } from 'vitest'
import { DEFAULT_KERNEL } from '../../../simulation/hosts/boot-loader.ts'
import { REBOOT_SIGNAL, rebootSignalIn } from '../../../src/providers/ssh/reboot-scripts.ts'
import { aKernel, installKernel, kernelsOn, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'

describe.each(PATCHED_SYSTEMS)('the kernels of the recipe patch, with %s on %s', (manager, system) => {
  const patch = new PatchHost(manager, system)
  const { run } = patch
  const signal = async () => rebootSignalIn(await patch.host.run(`set -eu; ${REBOOT_SIGNAL}`))

  async function withRoomFor(kernels: number): Promise<PatchHost> {
    const { host, repository } = await patch.has(aPackage('tool', 1))
    await repository.publish(aKernel(manager, 1))
    await installKernel(host, manager, kernels)
    return patch
  }

  async function patchTo(kernel: number): Promise<void> {
    await patch.repository.publish(aKernel(manager, kernel))
    await run('prepare', `change-${kernel}`)
    await run('apply', `change-${kernel}`)
    await patch.host.cutPower()
    await patch.host.boot()
  }

  it('installs one kernel after another into a small /boot', async () => {
    const { host } = await withRoomFor(manager === 'apt' ? 4 : 3.5)

    for (const kernel of [2, 3, 4, 10]) await patchTo(kernel)

    expect(await kernelsOn(host)).toEqual(manager === 'apt' ? [4, 10] : [3, 4, 10])
    expect(await host.run('uname -r')).toBe(releaseOf(manager, 10))
  })

  it('refuses a kernel whose initramfs would not fit, but only warns for other updates', async () => {
    const { repository } = await withRoomFor(1.5)
    await repository.publish([aPackage('tool', 2)])
    expect(await run('check')).toMatch(/^outdated/)
    expect(patch.output).toContain('noderoll-warning: /boot is almost full')

    await repository.publish(aKernel(manager, 2))

    expect(await run('check')).toMatch(
      `refused: the updates need ${manager === 'apt' ? 8 : 5} MiB in /boot, but only 2 MiB will be free`,
    )
    await expect(run('prepare')).rejects.toMatchObject({ code: 1 })
  })

  it('does not prepare packages that would not fit', async () => {
    const { host, repository } = await patch.has(aPackage('tool', 1))
    await repository.publish([aPackage('tool', 2, { files: { '/usr/large': Buffer.alloc(3e6) } })])
    // In a container, the host is already the second overlay, and Linux allows no third.
    await host.run(`set -e; mount --mkdir -t tmpfs -o size=2m,mode=755 tmpfs /srv/small; cd /usr
      for folder in */; do mount --mkdir --rbind "$folder" "/srv/small/$folder"; done
      mount --rbind /srv/small /usr`)

    const { stdout, stderr } = await run('prepare').catch((error) => error)

    expect(stdout + stderr).toMatch(/need 3 MiB in \/usr|more space needed on the \/usr/)
  })

  // dnf asks the real kernel for its release, so it cannot protect one that a host only pretends to run.
  if (manager === 'dnf') return

  it('keeps the running kernel, a kernel that was installed by hand, and other unused packages', async () => {
    const { host, repository } = await withRoomFor(9)
    await host.run(`uname -r >${DEFAULT_KERNEL}; apt-mark auto tool`)
    await patchTo(2)
    await host.run(`apt-mark manual linux-image-${releaseOf(manager, 2)}`)

    for (const kernel of [10, 11, 12]) await patchTo(kernel)

    expect(await kernelsOn(host)).toEqual([1, 2, 11, 12])
    expect(await repository.installedOn(host)).toContain('tool=1')
    expect(await signal()).toEqual({
      kind: 'yes',
      why: 'it runs kernel 6.1.0-1-amd64, but 6.1.0-12-amd64 is installed',
      nextKernel: '6.1.0-12-amd64',
    })

    await host.write('/etc/noderoll/pinned-kernel', '# for the driver\r\n6.1.0-1-amd64\r\n')
    await host.write('/usr/bin/needrestart', '#!/bin/sh\necho NEEDRESTART-KSTA: 3\n', 0o755)
    expect([await signal(), await run('check')]).toMatchObject([{ kind: 'no' }, 'current'])

    await host.write('/etc/noderoll/pinned-kernel', '6.1.0-1\n')
    expect(await run('check')).toMatch(/^refused: \S+ names no installed kernel/)
  })

  it('repairs an installation that a full /boot has broken', async () => {
    const { host, repository } = await withRoomFor(4.5)
    for (const kernel of [2, 3, 4, 5]) {
      await repository.publish(aKernel(manager, kernel))
      await host.run('apt-get -q update; apt-get -q -y dist-upgrade || :')
    }
    expect(await run('check')).toMatch(/^outdated: an installation did not finish/)

    await run('apply')

    expect([await run('check'), await kernelsOn(host)]).toEqual(['current', [1, 4, 5]])
  })

  it('asks for a reboot after a new initramfs, and for another build of the running kernel', async () => {
    const { host, repository } = await withRoomFor(3)
    const build = (text: string) => host.run(`echo "$(uname -r) (builder) ${text}" >/boot/vmlinuz-$(uname -r)`)
    await build('#2 of another day')
    expect(await signal()).toMatchObject({ kind: 'yes' })
    await build('$(uname -v)')
    await host.write('/usr/bin/needrestart', '#!/bin/sh\necho NEEDRESTART-KSTA: 3\n', 0o755)
    expect(await signal()).toMatchObject({ kind: 'no' })

    await repository.publish([aPackage('tool', 2, { after: 'echo microcode >>/boot/initrd.img-$(uname -r)' })])
    await run('apply')

    expect(await signal()).toEqual({ kind: 'yes' })
  })
})

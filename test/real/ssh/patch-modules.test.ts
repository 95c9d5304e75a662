import { randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { pretendBootLoader } from '../../../simulation/hosts/boot-loader.ts'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PatchHost } from '../../support/ssh/patch-host.ts'
import { buildInitramfs, nvidiaModules, ubuntuKernel } from '../../support/ssh/ubuntu-kernels.ts'

const NO_MODULES = /^refused: the new kernel would start without its modules.* run '(.*?)' on the host.* run '(.*?)'$/
const KERNEL_WITH_DRIVER = 'test -e /opt/modules/$(uname -r)/nvidia.ko && uname -r'

describe.each(['this system', 'Debian 13'] as const)("the recipe patch with kernels like Ubuntu's, on %s", (system) => {
  const patch = new PatchHost('apt', system)
  const { run } = patch

  async function begin(packages: string, bootMiB: number): Promise<PatchHost> {
    const { host, repository } = await patch.has(aPackage('udev', 1))
    await host.addBootPartition(bootMiB)
    await repository.publish([...ubuntuKernel(40), ...nvidiaModules(40, 1)])
    await host.run(`apt-get -q update && apt-get -q -y install ${packages}`)
    await pretendBootLoader(host)
    return patch
  }

  async function month(...updates: ExamplePackage[]): Promise<void> {
    await patch.repository.publish(updates)
    const change = randomUUID()
    await run('prepare', change)
    await run('apply', change)
    await patch.host.run('rm /run/kernel; choose-kernel')
  }

  it('refuses a kernel without its driver, and both remedies work', async () => {
    const { host, repository } = await begin('linux-generic linux-modules-nvidia-535-generic', 30)
    await month(...ubuntuKernel(41), ...nvidiaModules(41, 1))
    await repository.publish([...ubuntuKernel(42), ...nvidiaModules(42, 2), aPackage('udev', 2)])

    const [, install = 'false', pin = 'false'] = NO_MODULES.exec((await run('check', '')) ?? '') ?? []
    for (const program of ['prepare', 'apply'] as const) await expect(run(program)).rejects.toMatchObject({ code: 1 })

    await host.run(pin)
    await month()
    expect(await host.run(KERNEL_WITH_DRIVER)).toBe('6.8.0-41-generic')
    expect(await repository.installedOn(host)).toContain('udev=2')

    await host.run(`rm /etc/noderoll/pinned-kernel; yes | { ${install}; }`)
    await month()
    expect([await host.run(KERNEL_WITH_DRIVER), await run('check')]).toEqual(['6.8.0-42-generic', 'current'])
  })

  it('accepts a driver that waits with its kernel, but not a kernel that another tool has installed alone', async () => {
    const { host, repository } = await begin('linux-generic linux-modules-nvidia-535-generic', 30)
    await repository.publish([...ubuntuKernel(41), ...nvidiaModules(41, 2)])
    await host.run('apt-mark hold linux-generic linux-modules-nvidia-535-generic')
    expect(await run('check')).toMatch(/^current: left out: /)

    await host.run('apt-mark unhold linux-generic && apt-get -q update && apt-get -q -y install linux-generic')

    expect(await run('check')).toMatch(NO_MODULES)
  })

  it('gives each new kernel the modules that were installed for one alone, and removes them with it', async () => {
    const cloudKernel = (abi: number): ExamplePackage[] => [
      ...ubuntuKernel(abi),
      { name: 'linux-virtual', version: `6.8.0.${abi}`, needs: { [`linux-image-6.8.0-${abi}-generic`]: '0' } },
    ]
    const { host, repository } = await begin('linux-image-6.8.0-40-generic linux-modules-extra-6.8.0-40-generic', 40)
    // Another tool installs the first new kernel alone.
    await repository.publish(cloudKernel(41))
    await host.run('apt-get -q update && apt-get -q -y install linux-virtual')
    expect(await run('check')).toMatch(/^outdated: 1 update: linux-modules-extra-6.8.0-41-generic/)

    await month()
    for (const abi of [42, 43]) await month(...cloudKernel(abi))
    const extras = async (): Promise<unknown> => (await repository.installedOn(host)).match(/(?<=extra-6\.8\.0-)\d+/g)

    expect([await extras(), await run('check')]).toEqual([['40', '42', '43'], 'current'])
    await host.run('apt-get -q -y autoremove')
    expect(await extras()).toContain('43')
  })

  it.each([
    ['are in conflict', 2, 'true'],
    ['are held', 1, 'apt-get -q update && apt-mark hold linux-modules-nvidia-535-6.8.0-41-generic'],
  ])('refuses a kernel if such modules %s', async (_, driver, hold) => {
    const { host, repository } = await begin('linux-generic linux-modules-nvidia-535-6.8.0-40-generic', 30)
    await repository.publish([...ubuntuKernel(41), ...nvidiaModules(41, driver)])
    await host.run(hold)

    const [, install = 'false'] = NO_MODULES.exec((await run('check', '')) ?? '') ?? []
    await host.run(`yes | { ${install}; }`)
    await month()

    expect([await host.run(KERNEL_WITH_DRIVER), await run('check')]).toEqual(['6.8.0-41-generic', 'current'])
  })

  it('keeps the extra modules of an image that is marked as manual, and removes those of another', async () => {
    const { host, repository } = await begin('linux-generic', 30)
    await host.run('apt-mark manual linux-image-6.8.0-40-generic')

    for (const abi of [41, 42, 400]) await month(...ubuntuKernel(abi))

    expect((await repository.installedOn(host)).match(/(?<=extra-6\.8\.0-)\d+/g)).toEqual(['40', '400', '42'])
  })

  it('refuses a kernel until /boot has room to build its initramfs twice', async () => {
    const { host, repository } = await begin('linux-generic', 12)
    await host.run('head -c 2M /dev/zero >/boot/other')
    const udev = aPackage('udev', 2, { needs: { 'linux-generic': '6.8.0.41' }, last: buildInitramfs(41) })
    await repository.publish([...ubuntuKernel(41), udev])
    expect(await run('check')).toMatch(/^refused: the updates need 8 MiB in \/boot, but only 6 MiB/)

    await host.run('rm /boot/other')
    await month()

    expect([await host.run('uname -r'), await run('check')]).toEqual(['6.8.0-41-generic', 'current'])
  })

  it('finishes a half-installed kernel on a host with a pin', async () => {
    const { host, repository } = await begin('linux-generic', 30)
    await host.write('/etc/noderoll/pinned-kernel', '6.8.0-40-generic\n')
    await repository.publish(ubuntuKernel(41))
    await host.run('cd /srv; apt-get -q update; apt-get download linux-image-6.8.0-41-generic; dpkg --unpack *.deb')
    expect(await run('check')).toMatch(/^outdated: an installation did not finish/)
    expect(patch.output).toContain('pinned kernel')

    await run('apply')

    expect([await run('check'), await host.run('dpkg --audit')]).toEqual(['current', ''])
  })
})

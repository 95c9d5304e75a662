import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { detailsIn } from '../../../src/core/tasks/answer.ts'
import { REBOOT_SIGNAL, rebootSignalIn } from '../../../src/providers/ssh/reboot-scripts.ts'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'

const LONG_NAME = 'a-package-whose-name-is-so-long-that-dnf-continues-its-row-on-the-next-line'

describe.each(PATCHED_SYSTEMS)('the programs of the recipe patch, with %s on %s', (manager, system) => {
  const patch = new PatchHost(manager, system)
  const { run } = patch
  const v = (version: number | string): string => (manager === 'apt' ? `${version}` : `${version}-1`)

  it('installs the prepared versions with their new dependencies, and leaves out Kubernetes and what needs it', async () => {
    const settings = (text: string) => ({ files: { '/etc/example.conf': text } })
    const others = ['kubelet', 'rke2-agent', 'plugin', 'tool', 'zlib', LONG_NAME]
    const { host, repository } = await patch.has(
      aPackage('openssl', 1, settings('first')),
      ...others.map((name) => aPackage(name, 1)),
    )
    await host.write('/etc/example.conf', 'edited')
    await repository.publish([
      aPackage('openssl', 2, { ...settings('second'), needs: { 'new-library': '1' } }),
      aPackage('new-library', 1),
      aPackage('kubectl', 2),
      aPackage('plugin', 2, { needs: { kubelet: '2' } }),
      aPackage('tool', 2, { needs: { kubectl: '2' } }),
      ...['kubelet', 'rke2-agent', 'zlib', LONG_NAME].map((name) => aPackage(name, 2)),
    ])
    const leftOut = 'left out: kubelet, plugin, rke2-agent, tool'

    expect(await run('check', '')).toBe(
      `outdated: 4 updates: openssl ${v(1)} → ${v(2)}, ${LONG_NAME} ${v(1)} → ${v(2)}, new-library ${v(1)}, zlib ${v(1)} → ${v(2)}`,
    )
    expect(detailsIn(patch.output).warnings).toEqual([leftOut])
    await run('prepare')
    expect(await host.run(`cat ${SCRIPT_LOG}`)).toBe('')
    await repository.publish([aPackage('zlib', 3)])
    expect(await run('check', '')).toContain(`zlib ${v(1)} → ${v(3)}`)
    repository.isDown = true
    await run('apply')

    expect(await repository.installedOn(host)).toBe(
      `${LONG_NAME}=2 kubelet=1 new-library=1 openssl=2 plugin=1 rke2-agent=1 tool=1 zlib=2`,
    )
    expect(await host.run('cat /etc/example.conf; find /var/cache/noderoll-patch -type f -name "zlib*" | wc -l')).toBe(
      'edited1',
    )
    expect(await run('check')).toBe(`current: ${leftOut}`)
    expect(await run('check', 'change-2')).toMatch(/^refused: repository \S+ cannot be read/)
    repository.isDown = false
    expect(await run('check', 'change-2')).toBe(`outdated: 1 update: zlib ${v(2)} → ${v(3)}`)
    expect(detailsIn(patch.output).warnings).toEqual([leftOut])
  })

  it('finishes an installation after a power cut before the files of a package', async () => {
    const barrier = new Barrier('unpack')
    const { host, repository } = await patch.has(aPackage('library', 1), aPackage('program', 1))
    await repository.publish([
      aPackage('library', 2),
      aPackage('program', 2, { needs: { library: '2' }, before: barrier.script }),
    ])
    await barrier.close(host)
    await run('prepare')
    const applied = run('apply').catch(() => 'killed')
    await barrier.reached(host)
    await host.cutPower()
    expect(await applied).toBe('killed')
    await host.boot()
    await barrier.open(host)

    expect(await run('check')).toBe('outdated: an installation did not finish: library, program')
    await run('apply')

    expect(await repository.installedOn(host)).toBe('library=2 program=2')
    expect(await host.run(`sort -u ${SCRIPT_LOG}; cat /opt/program/version`)).toBe('library=2\nprogram=2\n2')
    expect(await run('check')).toBe('current')
  })

  it('asks for a reboot only if a running program was replaced', async () => {
    const files = { '/opt/daemon/sleep': await readFile('/bin/sleep') }
    const { host, repository } = await patch.has(aPackage('daemon', 1, { files }), aPackage('tool', 1))
    await host.run('systemd-run --unit daemon --service-type exec /opt/daemon/sleep infinity')
    const asks = () => host.run('ls /run | grep reboot-required || :')

    await repository.publish([aPackage('tool', 2)])
    await run('apply')
    expect(await asks()).toBe('')

    await repository.publish([aPackage('daemon', 2, { files: { '/opt/daemon/sleep': 'another program' } })])
    await run('apply')
    expect(await asks()).toBe('reboot-required')
  })

  it('lists each version, and warns only of a new major version of the container runtime', async () => {
    const containerd = (version: string) => ({ name: 'containerd.io', version })
    const { repository } = await patch.has(containerd('1.6.9'), aPackage('tool', 1))
    await repository.publish([containerd('1.7.28'), aPackage('tool', 2)])
    await run('check')
    expect(detailsIn(patch.output)).toEqual({
      updates: [
        { name: 'containerd.io', from: v('1.6.9'), to: v('1.7.28') },
        { name: 'tool', from: v(1), to: v(2) },
      ],
    })

    await repository.publish([containerd('2.2.0')])
    await run('check')

    expect(detailsIn(patch.output).warnings).toEqual([
      expect.stringContaining(`new major version (containerd.io ${v('1.6.9')} → ${v('2.2.0')})`),
    ])
  })

  if (manager === 'apt') {
    it("follows the host's holds and pins, and does not finish the installation of a kubelet", async () => {
      const names = ['held', 'kubelet', 'pinned', 'zlib']
      const { host, repository } = await patch.has(...names.map((name) => aPackage(name, 1)))
      await host.run('apt-mark hold held')
      const pin = (name: string, version: number) => `Package: ${name}\nPin: version ${version}\nPin-Priority: 1001\n`
      await host.write('/etc/apt/preferences', `${pin('pinned', 1)}\n${pin('kubelet', 2)}`)
      await repository.publish(names.map((name) => aPackage(name, 2, { after: `[ ${name} != kubelet ]` })))

      expect(await run('check')).toBe('outdated: 1 update: zlib 1 → 2')
      expect(detailsIn(patch.output).warnings).toEqual(['left out: kubelet, held'])

      await host.run('apt-get -q update; ! apt-get -q -y install kubelet')
      expect(await run('check')).toMatch(/^refused: an installation of Kubernetes did not finish \(kubelet\)/)
      await expect(run('apply')).rejects.toMatchObject({ code: 1 })
    })
  } else {
    it('warns of the failed script of an ordinary package, and fails for that of a kernel', async () => {
      const { repository } = await patch.has(aPackage('agent', 1), aPackage('kernel-core', 1))
      await repository.publish([aPackage('agent', 2, { after: 'exit 1' })])
      await run('apply')
      expect(await run('check')).toBe('current')
      expect(patch.output).toContain('noderoll-warning: a script of agent-2-1.noarch failed')

      await repository.publish([aPackage('kernel-core', 2, { last: 'exit 1' })])

      await expect(run('apply')).rejects.toMatchObject({ stdout: expect.stringContaining('a script of kernel-core') })
    })

    it('refuses a host whose settings would let dnf upgrade the kubelet', async () => {
      const { host, repository } = await patch.has(aPackage('kubelet', 1))
      await host.run('echo disable_excludes=all >>/etc/dnf/dnf.conf')
      await repository.publish([aPackage('kubelet', 2)])

      expect(await run('check')).toMatch(/^refused: the updates would change Kubernetes \(kubelet\)/)
      await expect(run('apply')).rejects.toMatchObject({ code: 1 })
      expect(await repository.installedOn(host)).toBe('kubelet=1')
    })

    it('reads the need of a reboot from the plugin of dnf, and names its package if it is missing', async () => {
      const signal = async () => rebootSignalIn(await host.run(REBOOT_SIGNAL))
      const { host, repository } = await patch.has(aPackage('glibc', 1))
      await host.run('rm -rf /etc/kernel/postinst.d /usr/sbin/needrestart')
      expect(await signal()).toMatchObject({ kind: 'no' })

      await repository.publish([aPackage('glibc', 2)])
      await run('apply')
      expect(await signal()).toEqual({ kind: 'yes' })

      await host.run('rm /usr/lib/python3/dist-packages/dnf-plugins/needs_restarting.py')
      expect(await signal()).toEqual({ kind: 'unknown', why: expect.stringContaining('dnf-plugins-core') })
    })
  }
})

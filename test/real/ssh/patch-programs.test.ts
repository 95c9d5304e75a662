import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.js'
import type { PackageRepository } from '../../../simulation/hosts/packages/package-repository.js'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.js'
import { REBOOT_SIGNAL, rebootSignalIn } from '../../../src/providers/ssh/reboot-scripts.js'
import { aPackage, Barrier, SCRIPT_LOG } from '../../support/ssh/example-packages.js'
import { startHosts } from '../../support/ssh/start-hosts.js'
import { startRepository } from '../../support/ssh/start-repository.js'

const RECIPE = new URL('../../../recipes/patch', import.meta.url)
const LONG_NAME = 'a-package-whose-name-is-so-long-that-dnf-continues-its-row-on-the-next-line'

describe.each(['apt', 'dnf'] as const)('the programs of the recipe patch, with %s', (manager) => {
  let hosts: SimulatedHosts
  let host: SimulatedHost
  let repository: PackageRepository

  beforeAll(async () => {
    hosts = await startHosts(['w-1'])
    host = hosts.host('w-1')
    await cp(RECIPE, join(host.root, 'srv/patch'), { recursive: true })
  })
  afterAll(() => hosts.close())

  async function hostHas(...packages: ExamplePackage[]): Promise<void> {
    repository = await startRepository(hosts, manager)
    onTestFinished(() => repository.close())
    await repository.publish(packages)
    await repository.installOn(
      host,
      packages.map(({ name }) => name),
    )
    await host.run(`rm -rf /srv/state; mkdir -m 700 /srv/state; : >${SCRIPT_LOG}`)
  }

  /** Returns the last line of the program's output. */
  async function run(program: 'check' | 'prepare' | 'apply', change = 'change-1'): Promise<string | undefined> {
    const variables = `HOME=/root PATH=/usr/sbin:/usr/bin NODEROLL_STATE=/srv/state NODEROLL_CHANGE=${change}`
    const output = await host.run(`cd /srv/patch && env -i ${variables} ./${program} </dev/null`)
    return output.split('\n').at(-1)
  }

  it('installs the prepared versions with their new dependencies, and leaves out Kubernetes and what needs it', async () => {
    const settings = (text: string) => ({ files: { '/etc/example.conf': text } })
    const others = ['kubelet', 'rke2-agent', 'plugin', 'tool', 'zlib', LONG_NAME]
    await hostHas(aPackage('openssl', 1, settings('first')), ...others.map((name) => aPackage(name, 1)))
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

    expect(await run('check', '')).toBe(`outdated: 4 updates: openssl, ${LONG_NAME}, new-library, zlib; ${leftOut}`)
    await run('prepare')
    expect(await host.run(`cat ${SCRIPT_LOG}`)).toBe('')
    await repository.publish([aPackage('zlib', 3)])
    repository.isDown = true
    await run('apply')

    expect(await repository.installedOn(host)).toBe(
      `${LONG_NAME}=2 kubelet=1 new-library=1 openssl=2 plugin=1 rke2-agent=1 tool=1 zlib=2`,
    )
    expect(await host.run('cat /etc/example.conf; find /var/cache/noderoll-patch -name "zlib*"')).toBe('edited')
    expect(await run('check')).toBe(`current: ${leftOut}`)
    expect(await run('check', 'change-2')).toMatch(/^refused: a package repository cannot be read; run '(apt|dnf)/)
    repository.isDown = false
    expect(await run('check', 'change-2')).toBe(`outdated: 1 update: zlib; ${leftOut}`)
  })

  it('finishes an installation after a power cut before the files of a package', async () => {
    const barrier = new Barrier('unpack')
    await hostHas(aPackage('library', 1), aPackage('program', 1))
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
    await hostHas(aPackage('daemon', 1, { files }), aPackage('tool', 1))
    await host.run('systemd-run --unit daemon --service-type exec /opt/daemon/sleep infinity')
    onTestFinished(async () => void (await host.run('systemctl stop daemon')))
    const asks = () => host.run('ls /run | grep reboot-required || :')

    await repository.publish([aPackage('tool', 2)])
    await run('apply')
    expect(await asks()).toBe('')

    await repository.publish([aPackage('daemon', 2, { files: { '/opt/daemon/sleep': 'another program' } })])
    await run('apply')
    expect(await asks()).toBe('reboot-required')
  })

  if (manager === 'apt') {
    it("follows the host's holds and pins, and does not finish the installation of a kubelet", async () => {
      const names = ['held', 'kubelet', 'pinned', 'zlib']
      await hostHas(...names.map((name) => aPackage(name, 1)))
      await host.run('apt-mark hold held')
      const pin = (name: string, version: number) => `Package: ${name}\nPin: version ${version}\nPin-Priority: 1001\n`
      await host.write('/etc/apt/preferences', `${pin('pinned', 1)}\n${pin('kubelet', 2)}`)
      await repository.publish(names.map((name) => aPackage(name, 2, { after: `[ ${name} != kubelet ]` })))

      expect(await run('check')).toBe('outdated: 1 update: zlib; left out: kubelet, held')

      await host.run('apt-get -q update; ! apt-get -q -y install kubelet')
      expect(await run('check')).toMatch(/^refused: an installation of Kubernetes did not finish \(kubelet\)/)
      await expect(run('apply')).rejects.toMatchObject({ code: 1 })
    })
  } else {
    it('refuses a host whose settings would let dnf upgrade the kubelet', async () => {
      await hostHas(aPackage('kubelet', 1))
      await host.run('echo disable_excludes=all >>/etc/dnf/dnf.conf')
      await repository.publish([aPackage('kubelet', 2)])

      expect(await run('check')).toMatch(/^refused: the updates would change Kubernetes \(kubelet\)/)
      await expect(run('apply')).rejects.toMatchObject({ code: 1 })
      expect(await repository.installedOn(host)).toBe('kubelet=1')
    })

    it('reads the need of a reboot from the plugin of dnf, and names its package if it is missing', async () => {
      const signal = async () => rebootSignalIn(await host.run(REBOOT_SIGNAL))
      await hostHas(aPackage('glibc', 1))
      await host.run('rm -rf /etc/kernel/postinst.d /usr/sbin/needrestart')
      expect(await signal()).toEqual({ kind: 'no' })

      await repository.publish([aPackage('glibc', 2)])
      await run('apply')
      expect(await signal()).toEqual({ kind: 'yes' })

      await host.run('rm /usr/lib/python3/dist-packages/dnf-plugins/needs_restarting.py')
      expect(await signal()).toEqual({ kind: 'unknown', why: expect.stringContaining('dnf-plugins-core') })
    })
  }
})

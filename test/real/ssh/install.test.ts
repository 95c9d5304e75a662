import { appendFile, readFile, writeFile } from 'node:fs/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { aService, OneHost, type TestService } from '../../support/ssh/one-host.ts'
import { programOfVersion } from '../../support/ssh/versioned-program.ts'

const host = new OneHost()
const containerd = aService('containerd', '1')
const kubelet = aService('kubelet', '1')

function kubeletOf(version: string, path = '/srv/bin/kubelet'): TestService {
  return aService('kubelet', '1', 'ExecStart=\nExecStart=/srv/bin/kubelet infinity', {
    [path]: programOfVersion(version),
  })
}

async function putForNow(path: string, text: string): Promise<void> {
  await host.put(path, text)
  onTestFinished(async () => void (await host.sh(`rm ${path}`)))
}

describe('an update of services', () => {
  it('loads the first drop-in of a unit', async () => {
    await host.runs({ kubelet })
    const files = { '/etc/systemd/system/kubelet.service.d/flags.conf': '[Service]\nEnvironment=VERSION=2' }
    await host.install({ kubelet: { files } })
    expect(await host.running()).toBe('kubelet=2')
  })

  it.each([
    ['its unit runs /srv/bin/kubelet, not /srv/usr/bin/kubelet', kubeletOf('1.30.9', '/srv/usr/bin/kubelet')],
    ['it runs version 1.30.1 instead of 1.30.9', { ...kubeletOf('1.30.1'), version: '1.30.9' }],
    ['systemd has not loaded /lib/systemd', { files: { '/lib/systemd/system/kubelet.service': '[Service]' } }],
  ])('fails if %s', async (why, service) => {
    await host.runs({ kubelet: kubeletOf('1.30.0') })
    await expect(host.install({ kubelet: service })).rejects.toThrow(why)
  })

  it('accepts a script that starts the program from another path', async () => {
    const files = { '/srv/bin/kubelet': '#!/bin/sh\nexec /srv/lib/bin/kubelet "$@"' }
    await host.runs({ kubelet: { files: { ...kubeletOf('1.30.0', '/srv/lib/bin/kubelet').files, ...files } } })
    await host.prepare({ kubelet: { files } })
    expect(await host.machine()).toMatchObject({ host: { behind: [] } })
  })

  it('KTRW-07 needs a drain for a new minor version of the kubelet, unless services.yaml turns it off', async () => {
    await host.runs({ kubelet: kubeletOf('1.30.0') })
    const drains = async (settings: Partial<TestService>) => {
      await host.prepare({ kubelet: { ...kubeletOf(settings.version ?? '1.31.0'), ...settings } })
      return (await host.machine())?.host?.needsDrain
    }
    expect(await drains({ version: '1.30.1' })).toBe(false)
    expect(await drains({ version: '1.31.0' })).toBe(true)
    expect(await drains({})).toBe(true)
    expect(await drains({ version: '1.31.0', drain: false })).toBe(false)
  })

  it('K2 keeps the running program for a rollback if another tool has already replaced its file', async () => {
    await host.runs({ kubelet: kubeletOf('1.30.0') })
    const before = await host.state()
    await host.sh('rm /srv/bin/kubelet')
    await host.put('/srv/bin/kubelet', programOfVersion('1.30.1'))
    await host.install({ kubelet: kubeletOf('1.30.1') })
    await host.step('revert')
    expect(await host.state()).toBe(before)
  })

  it('KTRW-05 does not touch a correct file, and accepts numbers as its owner', async () => {
    const files = { '/srv/ca.pem': 'ca' }
    await host.runs({ kubelet: aService('kubelet', '1', '', files) })
    const before = await host.sh('stat -c %.Z /srv/ca.pem')
    await host.install({ kubelet: { ...aService('kubelet', '2', '', files), owner: '0:0' } })
    expect([await host.running(), await host.sh('stat -c %.Z /srv/ca.pem')]).toEqual(['kubelet=2', before])
  })

  it('KTRW-01 ignores a prepared service that the last release does not list', async () => {
    await host.runs({ containerd, kubelet })
    await host.prepare({ containerd: aService('containerd', '2'), kubelet: aService('kubelet', '2') })
    await host.prepare({ kubelet: aService('kubelet', '2') })
    host.connect({ release: undefined })
    await host.step('install')
    expect(await host.running()).toBe('containerd=1 kubelet=2')
  })
})

describe('KTRW-06 a health command', () => {
  it('must work before the first restart, unless health.precheck is false', async () => {
    await host.runs({ containerd, kubelet })
    const release = (precheck: boolean) => ({
      containerd: aService('containerd', '2'),
      kubelet: {
        ...aService('kubelet', '2', '', { '/srv/new': '' }),
        health: { command: 'test \\\n -e /srv/new\n', precheck },
      },
    })
    await expect(host.install(release(true))).rejects.toThrow(/kubelet is not healthy before.*health.precheck/)
    expect(await host.running()).toBe('containerd=1 kubelet=1')

    await host.install(release(false))
    expect(await host.running()).toBe('containerd=2 kubelet=2')
    expect(await host.step('revert')).toEqual({ restored: ['containerd', 'kubelet'] })
  })

  it('fails by default for a real containerd without its CRI plugin', async () => {
    const withConfig = (lines: string): TestService => ({
      ...aService('containerd', '1', 'Type=notify\nExecStart=\nExecStart=containerd --config /srv/config.toml', {
        '/srv/config.toml': `version = 2\nroot = "/tmp/containerd"\n${lines}`,
      }),
      health: { command: undefined, timeout: 1 },
    })
    await host.runs({
      containerd: withConfig('[plugins."io.containerd.grpc.v1.cri".containerd]\nsnapshotter = "native"'),
    })

    const installing = host.install({ containerd: withConfig('disabled_plugins = ["io.containerd.grpc.v1.cri"]') })

    await expect(installing).rejects.toThrow(/after its restart.*CRI plugin of containerd is disabled/)
  })
})

describe('the login', () => {
  it('may print text', async () => {
    await host.runs({ kubelet })
    await putForNow(await host.sh('echo ~root/.bashrc'), 'echo This is production; printf Welcome; echo Beware >&2')
    await host.prepare({ kubelet })
    expect(await host.machine()).toMatchObject({ host: { behind: [] } })
  })

  it('needs sudo without a password, and finds programs outside of its secure_path', async () => {
    await host.runs({ kubelet })
    await host.sh('useradd -m -p x core; cp -r ~root/.ssh ~core/; chown -R core ~core')
    await putForNow('/usr/local/bin/check', '#!/bin/sh\n')
    const release = { kubelet: { ...aService('kubelet', '2'), health: { command: 'check' } } }
    host.connect({ user: 'core' })
    await expect(host.prepare(release)).rejects.toMatchObject({
      kind: 'refused',
      message: expect.stringContaining('allow user core'),
    })

    await putForNow(
      '/etc/sudoers.d/core',
      'Defaults secure_path=/usr/sbin:/usr/bin:/bin\ncore ALL=(ALL) NOPASSWD: ALL\n',
    )
    await host.install(release)

    expect(await host.running()).toBe('kubelet=2')
  })

  it('refuses an old systemd without a retry', async () => {
    await putForNow('/usr/local/bin/systemctl', '#!/bin/sh\necho systemd 219')
    await expect(host.prepare({ kubelet })).rejects.toMatchObject({
      kind: 'refused',
      message: expect.stringContaining('systemd 232'),
    })
  })

  it('KTRW-10 follows changes of the known hosts without a restart', async () => {
    const { knownHostsFile } = host.hosts
    const known = await readFile(knownHostsFile, 'utf8')
    await host.prepare({ kubelet })

    await appendFile(knownHostsFile, known.replace(/^\S+/, '@revoked *'))
    expect((await host.machine())?.whyUnknown).toContain('its host key is revoked')
    await writeFile(knownHostsFile, known)
    expect(await host.machine()).toMatchObject({ power: 'running' })
  })
})

import { describe, expect, it } from 'vitest'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PatchHost } from '../../support/ssh/patch-host.ts'

const UNITS = '/usr/lib/systemd/system'

/** Adds a timer that never elapses, so that no test depends on the time of day. */
async function addTimer({ host }: PatchHost, name: string, command: string): Promise<void> {
  await host.write(`${UNITS}/${name}.timer`, '[Timer]\nOnActiveSec=1y\n[Install]\nWantedBy=timers.target\n')
  await host.write(`${UNITS}/${name}.service`, `[Service]\nType=oneshot\nExecStart=${command}\n`)
  await host.run(`systemctl unmask ${name}.timer && systemctl enable --now ${name}.timer`)
}

/** Returns the warnings without their advice. None may change the answer of the host. */
async function warnings(patch: PatchHost): Promise<string[]> {
  expect(await patch.run('check')).toBe('current')
  return patch.output.match(/(?<=^noderoll-warning: )[^;]+/gm) ?? []
}

async function followAdvice(patch: PatchHost): Promise<void> {
  await patch.host.run(/as root: (.*)/.exec(patch.output)?.[1] ?? 'false')
  expect(await warnings(patch)).toEqual([])
}

describe('the recipe patch beside unattended-upgrades', () => {
  const patch = new PatchHost('apt', 'this system')
  const DAILY = 'APT::Periodic::Unattended-Upgrade "1";'
  const REBOOT = 'Unattended-Upgrade::Automatic-Reboot "yes";'
  const INSTALLS = 'unattended-upgrades installs updates without a drain'

  async function warningsWith(settings: string): Promise<string[]> {
    await patch.host.write('/etc/apt/apt.conf.d/20auto-upgrades', `${settings}\n`)
    return warnings(patch)
  }

  it('warns only if it would act, and names a command that turns it off', async () => {
    const { host } = await patch.has(aPackage('openssl', 1))
    await addTimer(patch, 'apt-daily-upgrade', '/usr/lib/apt/apt.systemd.daily install')
    await host.run('rm -f /usr/bin/unattended-upgrade')
    expect(await warningsWith(DAILY), 'the settings of a removed package').toEqual([])
    await host.run('ln -s true /usr/bin/unattended-upgrade')

    for (const [settings, expected] of [
      [`// ${DAILY}\n${REBOOT}`, []],
      [`${DAILY} APT::Periodic { Unattended-Upgrade "0"; };`, []],
      [`${DAILY} APT::Periodic::Enable "0";`, []],
      [`${DAILY} ${REBOOT}`, ['unattended-upgrades installs updates and reboots without a drain']],
      [DAILY.replace('1', 'always'), [INSTALLS]],
    ] as const)
      expect(await warningsWith(settings), settings).toEqual(expected)
    await host.run('systemctl stop apt-daily-upgrade.timer')
    expect(await warnings(patch), 'a timer that starts at the next boot').toEqual([INSTALLS])
    await followAdvice(patch)

    await host.write(`${UNITS}/unattended-upgrades.service`, '[Service]\nExecStart=/bin/sleep infinity\n')
    await host.run('systemctl daemon-reload && systemctl start unattended-upgrades')
    expect(await warnings(patch), 'the service, which runs on each host with the package').toEqual([])
    expect(await warningsWith('Unattended-Upgrade::InstallOnShutdown "true";')).toEqual([
      'unattended-upgrades installs further updates at each reboot',
    ])
    await followAdvice(patch)
  })

  it('warns of a Package-Blacklist with entries', async () => {
    await patch.has(aPackage('openssl', 1))

    expect(await warningsWith('Unattended-Upgrade::Package-Blacklist {\n// "linux-";\n};')).toEqual([])
    expect(await warningsWith('Unattended-Upgrade::Package-Blacklist { "linux-"; };')).toEqual([
      'patch ignores Unattended-Upgrade::Package-Blacklist',
    ])
  })
})

describe('the recipe patch beside dnf-automatic', () => {
  const patch = new PatchHost('dnf', 'this system')
  const FILE = '/etc/dnf/automatic.conf'
  const COMMAND = `/usr/bin/dnf-automatic ${FILE} --timer`
  const INSTALLS = 'dnf-automatic installs updates without a drain'

  it('warns only if it would act, and names a command that turns it off', async () => {
    const { host } = await patch.has(aPackage('openssl', 1))
    await host.write(FILE, '[commands]\r\napply_updates=True\r\nreboot = when-needed')
    await addTimer(patch, 'dnf-automatic-download', `${COMMAND} --downloadupdates --no-installupdates`)
    expect(await warnings(patch), 'a timer that only downloads').toEqual([])

    await addTimer(patch, 'dnf5-automatic', '/usr/bin/dnf5 automatic --timer')
    expect(await warnings(patch)).toEqual(['dnf-automatic installs updates and reboots without a drain'])
    await followAdvice(patch)

    await host.write(FILE, '[commands]\napply_updates = no\n# apply_updates = yes\n[base]\napply_updates = yes\n')
    await addTimer(patch, 'dnf-automatic', COMMAND)
    expect(await warnings(patch), 'apply_updates = no').toEqual([])

    await addTimer(patch, 'dnf-automatic-install', `${COMMAND} --installupdates`)
    expect(await warnings(patch), 'a timer that overrides the file').toEqual([INSTALLS])
    await followAdvice(patch)

    await host.write('/etc/own.conf', '[commands]\napply_updates = yes\nreboot = never\n')
    await addTimer(patch, 'dnf-automatic', COMMAND.replace(FILE, '/etc/own.conf'))
    expect(await warnings(patch), 'another file').toEqual([INSTALLS])
  })
})

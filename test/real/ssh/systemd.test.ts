import { describe, expect, it, onTestFinished } from 'vitest'
import { deadline } from '../../support/deadline.ts'
import { aService, OneHost, type TestServices } from '../../support/ssh/one-host.ts'
import { waitUntil } from '../../support/wait.ts'

const host = new OneHost()

const SYSTEMCTL = '/usr/local/bin/systemctl'
const UNTIL_GO = `/bin/sh -c 'until test -e /srv/go; do sleep 0.1; done'`

/** Only a restart makes this file take effect, and nothing on the host shows whether the process has read it. */
const settings = (version: string) => ({ '/srv/settings': `VERSION=${version}` })
const kubelet = aService('kubelet', '0', 'EnvironmentFile=/srv/settings', settings('1'))
const NEW_SETTINGS = { kubelet: { files: settings('2') } }

/** systemd reports the start of a process in whole seconds. A later change of a file must come in another second. */
async function runsSinceEarlier(services: TestServices): Promise<void> {
  await host.runs(services)
  const second = Math.floor(Date.now() / 1000)
  await waitUntil(() => Date.now() / 1000 > second + 1.05, { for: 'the next second' })
}

/** Runs this shell code before each call of `systemctl`, until the end of the test. */
async function replaceSystemctl(code: string): Promise<void> {
  await host.put(SYSTEMCTL, `#!/bin/sh\n${code}\nexec /usr/bin/systemctl "$@"`)
  onTestFinished(async () => void (await host.sh(`rm -rf ${SYSTEMCTL} /run/lost`)))
}

/** Fails the first call of `systemctl` that has these words, as happens while systemd executes itself again. */
function loseRequest(words: string, moreCode = ''): Promise<void> {
  const fail = `{ echo 'Failed to connect to bus' >&2; exit 1; }`
  return replaceSystemctl(`case "$*" in *'${words}'*) ! mkdir /run/lost 2>/dev/null || ${fail}; esac\n${moreCode}`)
}

/** Runs a step as Temporal does after one lost request. */
async function withRetry(verb: 'install' | 'revert'): Promise<void> {
  await host.step(verb).catch((error) => {
    if (error.nonRetryable) throw error
    return host.step(verb)
  })
}

const lost = () => host.sh('ls -d /run/lost')

describe('if systemd does not answer a request', () => {
  it.each(['SubState --value', 'MainPID --value', 'daemon-reload', 'restart', 'InvocationID --value'])(
    'K3 an update completes: %s',
    async (words) => {
      await runsSinceEarlier({ kubelet })
      await host.prepare(NEW_SETTINGS)
      // noderoll caches the versions now, so that the lost request belongs to the update.
      await host.machine()
      await loseRequest(words)

      await withRetry('install')

      expect(await lost()).toBe('/run/lost')
      expect(await host.running()).toBe('kubelet=2')
    },
  )

  it('KTRW-05 an update restarts an old process that seems newer than its files', async () => {
    await host.runs({ kubelet })
    await host.prepare(NEW_SETTINGS)
    // This is how a process looks after the clock was set back, or if it started in the second of the update.
    const later = `/usr/bin/systemctl "$@" | sed '/^ExecMainStartTimestamp/s/ 2/ 3/'`
    await loseRequest('daemon-reload', `[ "$1" != show ] || { ${later}; exit; }`)

    await withRetry('install')

    expect(await lost()).toBe('/run/lost')
    expect(await host.running()).toBe('kubelet=2')
  })

  it.each(['daemon-reload', 'restart', 'stop'])('K2 a rollback completes: %s', async (words) => {
    await runsSinceEarlier({ kubelet })
    const before = await host.state()
    await host.install({ ...NEW_SETTINGS, exporter: aService('exporter', '2') })
    await loseRequest(words)

    await withRetry('revert')

    expect(await lost()).toBe('/run/lost')
    expect(await host.state()).toBe(before)
  })

  it('K2 a rollback still starts a service that systemd stopped with the broken one', async () => {
    await host.runs({
      kubelet,
      exporter: aService('exporter', '1', '[Unit]\nBindsTo=kubelet.service\nAfter=kubelet.service'),
    })
    const before = await host.state()
    await host.prepare({ kubelet: aService('kubelet', '2', 'ExecStartPre=/bin/false') })
    await loseRequest('BoundBy')
    await expect(withRetry('install')).rejects.toThrow('kubelet did not become healthy')

    await host.step('revert')

    expect(await host.state()).toBe(before)
  })

  it('K3 an update does not fail while systemd has queued the restart', async () => {
    const stopsFirst = '[Unit]\nRequires=kubelet.service\nAfter=kubelet.service'
    const exporter = aService('exporter', '1', `ExecStop=${UNTIL_GO}\n${stopsFirst}`)
    await runsSinceEarlier({ kubelet, exporter })
    await host.prepare(NEW_SETTINGS)
    // systemd accepts each restart, but its answer gets lost.
    await replaceSystemctl('[ "$1" != restart ] || { /usr/bin/systemctl --no-block "$@"; exit 1; }')

    const first = await host.step('install').catch((error) => error)
    await host.sh(`rm ${SYSTEMCTL}; touch /srv/go`)
    await host.step('install')

    expect(first).toMatchObject({ nonRetryable: false })
    expect(await host.running()).toContain('kubelet=2')
  })

  it('a host reboots', async () => {
    const { boots, ids } = host.hosts.host('w-1')
    await loseRequest('reboot')

    await host.machines.reboot('worker/w-1', ids.bootId, deadline()).catch((error) => {
      // The shutdown can end the connection before the answer arrives.
      expect(error).toMatchObject({ kind: 'unreachable' })
    })

    await waitUntil(() => host.hosts.host('w-1').ids !== ids, { for: 'the reboot' })
    expect(host.hosts.host('w-1').boots).toBe(boots + 1)
  })
})

describe('KTRW-06 if systemd refuses a restart', () => {
  const MISSING = '[Unit]\nRequires=missing.service'
  const refusal = (why: string) => ({ nonRetryable: true, message: expect.stringContaining(why) })

  it.each([
    ['has a bad unit file setting', 'kubelet', 'ExecStart='],
    ['missing.service not found', 'kubelet', MISSING],
    ['missing.service not found', 'exporter', MISSING],
  ])('the update fails with "%s" for %s, and can be reverted', async (why, name, lines) => {
    await runsSinceEarlier({ kubelet: aService('kubelet', '1') })
    const before = await host.state()

    await expect(host.install({ [name]: aService(name, '2', lines) })).rejects.toMatchObject(refusal(why))
    await host.step('revert')

    expect(await host.state()).toBe(before)
  })

  it('the update also fails if the old process is reloading', async () => {
    const reloads = `ExecReload=${UNTIL_GO}`
    await runsSinceEarlier({ kubelet: aService('kubelet', '1', reloads) })
    await host.prepare({ kubelet: aService('kubelet', '2', `${reloads}\n${MISSING}`) })
    await host.sh('systemctl reload --no-block kubelet')

    await expect(host.step('install')).rejects.toMatchObject({ nonRetryable: false })
    await host.sh('touch /srv/go')
    await waitUntil(async () => (await host.sh('systemctl list-jobs --no-legend')) === '', { for: 'the reload' })

    await expect(host.step('install')).rejects.toMatchObject(refusal('missing.service not found'))
  })

  it('a rollback fails as long as the new process runs', async () => {
    await runsSinceEarlier({ kubelet })
    await host.install(NEW_SETTINGS)
    await host.put('/etc/systemd/system/kubelet.service.d/other.conf', MISSING)

    await expect(host.step('revert')).rejects.toMatchObject(refusal('missing.service not found'))
  })
})

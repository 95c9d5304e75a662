import { describe, expect, it } from 'vitest'
import { detailsIn } from '../../../src/core/tasks/answer.ts'
import { variants } from '../../support/run/variants.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { aKernel, installKernel } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'

const [APT, , DNF] = PATCHED_SYSTEMS
const RUN = 'exec sleep infinity'
const LIKE_JVM = 'trap "exit 143" TERM; sleep infinity & wait'
const NEEDS_DB = '[Unit]\nRequires=db.service\nAfter=db.service'

describe.each([APT, ...variants(DNF)])('what a patch notices on a host, with %s on %s', (manager, system) => {
  const patch = new PatchHost(manager, system)

  it('starts an enabled service that an update or its way back has stopped, and asks for a reboot', async () => {
    const haproxy = (version: number, more = '') =>
      aPackage('haproxy', version, { before: 'systemctl stop haproxy', after: `systemctl start haproxy${more}` })
    const { host, repository } = await patch.has(aPackage('haproxy', 1), aPackage('tool', 1))
    const services = ['haproxy', 'retired', 'stopped'].map((name) => addService(name, RUN))
    const keepalived = addService('keepalived', RUN, '[Unit]\nRequires=haproxy.service')
    await host.run(`${services.join('')}${keepalived}systemctl stop stopped`)
    const state = (): Promise<string> =>
      host.run('echo $(systemctl is-active keepalived retired stopped; ls /run | grep -x reboot-required)')

    await repository.publish([aPackage('tool', 2, { after: 'systemctl disable --now retired' })])
    await patch.run('apply', 'may')
    expect(await state()).toBe('active inactive inactive')

    await repository.publish([haproxy(2)])
    await patch.run('apply', 'june')
    await expect.poll(state).toBe('active inactive inactive reboot-required')

    await host.run('rm /run/reboot-required')
    await repository.publish([haproxy(3, '; exit 1')])
    // dnf accepts the failed script of this package.
    await patch.run('apply', 'july').catch(() => undefined)
    await repository.publish([haproxy(4)])
    await patch.run('apply', 'july')
    await expect.poll(state).toBe('active inactive inactive reboot-required')

    await host.run('rm /run/reboot-required; /srv/state/revert-packages </dev/null')
    await expect.poll(state).toBe('active inactive inactive reboot-required')
  })

  it('starts a service that fails when it is stopped, but asks for no reboot if it fails when it starts', async () => {
    const { host, repository } = await patch.has(aPackage('db', 1), aPackage('tool', 1))
    const tool = addService('tool', `[ ! -e /run/broken ] && ${RUN}`)
    await host.run(`${addService('db', RUN)}${addService('app', LIKE_JVM, NEEDS_DB)}${tool}`)
    const state = (): Promise<string> =>
      host.run('echo $(systemctl is-active app tool; ls /run | grep -x reboot-required)')

    const breaks = 'touch /run/broken; systemctl restart tool; until systemctl is-failed tool; do sleep 0.1; done'
    await repository.publish([aPackage('tool', 2, { after: breaks })])
    await patch.run('apply', 'may')
    expect(await state()).toBe('active failed')

    await repository.publish([aPackage('db', 2, { before: 'systemctl stop db', after: 'systemctl start db' })])
    await patch.run('apply', 'june')
    await expect.poll(state).toBe('active failed reboot-required')
  })

  it('names the exclusions that match no package', async () => {
    const { repository } = await patch.has(aPackage('openssl', 1), aPackage('linux-firmware', 1))
    await repository.publish([aPackage('offered', 1)])
    patch.exclude = 'openssl OpenSSL linux-* linux-.* offer* c*k'

    await patch.run('check')

    expect(detailsIn(patch.output).unmatched).toEqual(['OpenSSL', 'linux-.*', 'c*k'])
  })

  it('reports whether it gets the next kernel', async () => {
    const { host, repository } = await patch.has(aPackage('tool', 1))
    const kernel = async (): Promise<unknown> => {
      await patch.run('check')
      return detailsIn(patch.output).kernel
    }
    await repository.publish(aKernel(manager, 1))
    await installKernel(host, manager, 9)
    expect(await kernel()).toBeUndefined()

    await repository.publish(aKernel(manager, 2))
    expect(await kernel()).toBe('new')

    await host.run('mkdir -p /etc/noderoll; uname -r >/etc/noderoll/pinned-kernel')
    expect(await kernel()).toBe('kept')

    const hold = manager === 'apt' ? 'apt-mark hold linux-image-amd64' : "echo 'exclude=kernel*' >>/etc/dnf/dnf.conf"
    await host.run(`rm /etc/noderoll/pinned-kernel; ${hold}`)
    expect(await kernel()).toBe('kept')
  })
})

describe('after a failed installation', () => {
  const patch = new PatchHost('apt', 'this system')

  it.each([
    ['the retry', () => patch.run('apply')],
    ['the way back', () => patch.host.run('/srv/state/revert-packages </dev/null')],
  ])('%s starts what the update has stopped, and nothing that an administrator has stopped since', async (_, goOn) => {
    const { host, repository } = await patch.has(aPackage('db', 1))
    const running = [addService('db', RUN), addService('keepalived', RUN), addService('java', LIKE_JVM)]
    const dependent = [addService('app', LIKE_JVM, NEEDS_DB), addService('tried', RUN, NEEDS_DB)]
    const slow = addService(
      'slow',
      'trap "until [ -e /run/go ]; do sleep 0.1; done; exit 0" TERM; sleep infinity & wait',
      '[Unit]\nRequires=db.service',
    )
    await host.run([...running, ...dependent, slow, 'systemctl daemon-reload'].join(''))
    await repository.publish([aPackage('db', 2, { before: 'systemctl stop db', after: 'systemctl start db; exit 1' })])
    await expect(patch.run('apply')).rejects.toThrow()

    await host.run('touch /run/go; systemctl start tried; systemctl stop keepalived java tried slow')
    await repository.publish([aPackage('db', 3)])
    await goOn()

    await expect
      .poll(() => host.run('echo $(systemctl is-active app slow keepalived java tried)'))
      .toBe('active active inactive failed inactive')
  })
})

import { expect, it } from 'vitest'
import { addBadApp } from '../../../demo/bad-app.ts'
import { pretendBootTools } from '../../../simulation/hosts/boot-loader.ts'
import { remediesOf, remedyOf } from '../../support/open-change/remedies.ts'
import { readPage } from '../../support/recipes/page.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { aKernel, installKernel, kernelsOn, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { followFile } from '../../support/ssh/follow-file.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { commandAfter, operatorOf } from '../../support/ssh/operator.ts'
import { installOnAll, installPackages, startWithPackages } from '../../support/ssh/patch-bed.ts'

const LONG = { timeout: 900_000 }

describeRollout('a bad month of patching', { judgesItself: true }, (bed) => {
  it.each(['apt', 'dnf'] as const)('ends as done by the printed commands, with %s', LONG, async (manager) => {
    const ssh = new HostsBed(bed)
    const { repository, spec, first } = await startWithPackages(
      ssh,
      manager,
      aPackage('openssl', 1),
      aPackage('zlib', 1),
    )
    const paste = await operatorOf({ ...spec, task: { name: 'patch', reboot: 'never' } }, ssh.hosts)
    const installed = () => Promise.all(ssh.hosts.hosts.map((host) => repository.installedOn(host)))
    await repository.publish([aPackage('openssl', 2)])
    expect(await paste('noderoll run')).toMatchObject({ code: 0 })
    await repository.publish([aPackage('openssl', 3, { after: 'exit 1' }), aPackage('zlib', 2)])

    const stop = await paste('noderoll run')

    expect(stop).toMatchObject({ code: 1, text: expect.not.stringMatching(/noderoll undo|retry, undo/) })
    const status = JSON.parse((await paste('noderoll status --local -o json')).text)
    expect(status.openChanges[0].failure.hosts).toMatchObject([
      { name: 'w-1', effect: { packages: [{ name: 'openssl', from: expect.stringMatching(/^2/) }, { name: 'zlib' }] } },
    ])
    expect(status.remedies.map(({ command }: { command: string[] }) => command[0])).toEqual([
      'noderoll',
      'ssh',
      'noderoll',
    ])

    expect(await paste(`${commandAfter('old packages on w-1', stop)} openssl`)).toMatchObject({ code: 0 })
    const refusal = await paste(commandAfter('After a repair', stop))

    expect(refusal.text).toMatch(/w-1 went back from openssl 3.* task.exclude: \[openssl\]/s)
    const printed = `${stop.text}${refusal.text}`.replaceAll(first.address, '10.0.0.11')
    const inManual = readPage('patch', 'If it fails').blocks.flatMap(({ text }) => text.split(/\s*…\s*/))
    for (const part of manager === 'apt' ? inManual : []) expect(printed).toContain(part)
    expect(await installed()).toEqual(['openssl=2 zlib=2', 'openssl=2 zlib=1'])

    const end = await paste(commandAfter('task.exclude', refusal))

    expect(end).toMatchObject({ code: 0, text: expect.stringContaining('done') })
    expect(await installed()).toEqual(['openssl=2 zlib=2', 'openssl=2 zlib=2'])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('ends as done by the printed commands after 200 updates, and does not count as a patch', LONG, async () => {
    const all = (version: number) =>
      Array.from({ length: 200 }, (_, at) => ({ name: `libexample-${at}`, version: `${version}` }))
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1'] })
    const host = ssh.hosts.host('w-1')
    const repository = await installOnAll(bed, ssh.hosts, 'apt', ...all(1), aPackage('tool', 1))
    const before = await repository.installedOn(host)
    const spec = bed.spec({ machines: { provider: 'ssh', nodes: [`w-1=${host.address}`] }, machineTimeout: '240s' })
    const paste = await operatorOf({ ...spec, task: { name: 'patch', reboot: 'never' } }, ssh.hosts)
    repository.keepsOldVersions = true
    await repository.publish([...all(2), aPackage('tool', 2, { after: 'exit 1' })])

    const stop = await paste('noderoll run')
    await paste(commandAfter('old packages on w-1', stop))
    const refusal = await paste(commandAfter('After a repair', stop))
    const end = await paste(commandAfter('task.exclude', refusal))

    expect(end).toMatchObject({ code: 0, text: expect.stringContaining('does not count for the alert') })
    expect([await repository.installedOn(host), (await bed.nodes()).filter(isCordoned)]).toEqual([before, []])
  })

  it('does not spread the package that has crashed an application', LONG, async () => {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    const { repository, spec } = await installPackages(ssh, 'apt', aPackage('apparmor', 1))
    const { hosts } = ssh.hosts
    repository.keepsOldVersions = true
    await bed.kube.api.call('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } })
    await bed.untilNodesTakePods()
    await addBadApp(bed.kube.api)
    followFile(hosts, '/opt/apparmor/version', (name, version) =>
      bed.cluster.kubelets.script(name, { failingApps: version === '2' ? ['payments'] : [], backOffMs: 500 }),
    )
    const paste = await operatorOf(
      { ...spec, task: { name: 'patch', reboot: 'never' }, workloads: { timeout: '100s' } },
      ssh.hosts,
    )
    await repository.publish([aPackage('apparmor', 2)])

    const stop = await paste('noderoll run')
    await paste(commandAfter('old packages on w-1', stop))
    const refusal = await paste(commandAfter('After a repair', stop))
    const end = await paste(commandAfter('task.exclude', refusal))

    expect([stop.text, end.code]).toEqual([expect.stringContaining('shop/payments crashed on w-1'), 0])
    for (const host of hosts) expect(await repository.installedOn(host)).toBe('apparmor=1')
  })

  it.each(['apt', 'dnf'] as const)(
    'does not spread a kernel that the first host has left, with %s',
    LONG,
    async (manager) => {
      const { repository, spec, first, second } = await startWithPackages(
        new HostsBed(bed),
        manager,
        aPackage('zlib', 1),
      )
      const [good, bad] = [releaseOf(manager, 1), releaseOf(manager, 2)]
      await repository.publish(aKernel(manager, 1))
      for (const host of [first, second]) {
        await installKernel(host, manager, 4)
        await host.run(
          addService(
            'keepalived',
            `[ $(cat /run/kernel) != ${bad} ] && exec sleep infinity`,
            '[Unit]\nAfter=ssh.service',
          ),
        )
      }
      await repository.publish([...aKernel(manager, 2), aPackage('zlib', 2)])
      await bed.startWorker()
      const roll = async (fields: object = {}) => bed.endOf(await bed.start({ ...spec, ...fields }))
      bed.expiresAt = /^verifyHealth.*keepalived/

      const stop = await roll()
      bed.expiresAt = null
      await pretendBootTools(first)
      await first.run(
        remediesOf(stop)
          .find(({ text }) => text.includes('old kernel'))
          ?.command?.at(-1) ?? 'false',
      )
      const refusal = await roll()
      const end = await roll(remedyOf(refusal, 'repair').spec)

      expect([refusal, end]).toMatchObject([{ type: 'SettingsRefused' }, { result: { outcome: 'done' } }])
      for (const host of [first, second]) expect(await host.run('uname -r; cat /opt/zlib/version')).toBe(`${good}\n2`)
      expect(await kernelsOn(second)).toEqual([1])
    },
  )

  it('names the kernel of a host that does not come back', LONG, async () => {
    const { repository, first, roll } = await startWithPackages(new HostsBed(bed), 'apt', aPackage('zlib', 1))
    await repository.publish(aKernel('apt', 1))
    await installKernel(first, 'apt', 4)
    await repository.publish(aKernel('apt', 2))
    await bed.startWorker()
    beforeNth(bed, 'verifyHealth', 1, async () => {
      await first.cutPower()
      bed.cluster.kubelets.script('w-1', { neverReady: true })
    })
    bed.expiresAt = /^verifyHealth.*w-1/

    const end = await roll()

    const kernel = { from: releaseOf('apt', 1), to: releaseOf('apt', 2) }
    const hosts = [{ name: 'w-1', isUnread: true, effect: { kernel }, waysBack: [{ what: 'kernel' }] }]
    expect(end).toMatchObject({ kind: 'failed', result: { openChanges: [{ failure: { hosts } }] } })
  })
})

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { exitCodeOfPlan } from '../../../src/cli/input/plan-options.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'

describeRollout('the account of hosts', {}, (bed) => {
  const ssh = new HostsBed(bed)

  const lastPatch = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll-last-patch'
  const hasLastPatch = async () => (await bed.kube.api.call('GET', lastPatch)).body.spec !== undefined

  async function withInventory(groups: Readonly<Record<string, readonly string[]>>) {
    const inventory = join(ssh.hosts.folder, 'hosts.ini')
    const lineOf = (name: string) => `host-${name} ansible_host=${ssh.hosts.host(name).address}`
    const lines = Object.entries(groups).flatMap(([group, names]) => [`[${group}]`, ...names.map(lineOf)])
    await writeFile(inventory, lines.join('\n'))
    return { provider: 'ssh', inventory }
  }

  it('never counts a host that a patch has not asked as current', async () => {
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish([aPackage('openssl', 2)])
    await bed.startWorker()
    const machines = await withInventory({ workers: ['w-1', 'w-2'] })

    await bed.kube.api.call('DELETE', lastPatch)

    const one = await bed.roll({ ...spec, machines, nodes: ['w-1'] })
    expect([await repository.installedOn(first), await repository.installedOn(second)]).toEqual([
      'openssl=2',
      'openssl=1',
    ])
    const status = await (await bed.startType('clusterStatus', { ...bed.target(), machines })).result()
    const afterTrial = await hasLastPatch()
    const rest = await bed.roll({ ...spec, machines, limit: 1 })

    expect([afterTrial, await hasLastPatch()]).toEqual([false, true])
    expect(one).toMatchObject({ result: { account: { missed: { count: 1, names: ['w-2'] } } } })

    const reasons = [{ group: 'notChecked', names: ['w-2'], why: 'not selected' }]
    expect(one).toMatchObject({ result: { account: { changed: 1, current: 0, notChecked: 1, reasons } } })
    expect(status.account).toMatchObject({ total: 2, notChecked: 2 })
    expect(rest).toMatchObject({ result: { account: { changed: 1, current: 1, reasons: [] } } })
    expect(await repository.installedOn(second)).toBe('openssl=2')
  })

  it('refuses a spec without a job, in the plan and before the lock', async () => {
    await ssh.start({ nodes: ['w-1'] })
    await bed.startWorker()
    const spec = bed.spec({ machines: await withInventory({ workers: ['w-1'] }) })

    expect((await planOf(bed, spec)).refusals).toEqual([expect.stringMatching(/names no job; add --task patch/)])
    expect(await bed.roll(spec)).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('no job') })
    expect(await bed.record()).toEqual({})
  })

  it('leaves out a worker in an unknown group beside a known one', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await bed.startWorker()
    const spec = bed.spec({ machines: await withInventory({ workers: ['w-1'], gpu: ['w-2'] }), reboot: true })

    const [unknown, skipped] = [await planOf(bed, spec), await planOf(bed, { ...spec, skipNodes: ['w-2'] })]

    expect([unknown, skipped].map((one) => exitCodeOfPlan(one, { strict: true }))).toEqual([7, 0])
    expect(warningsOf(unknown).join()).toContain('to the group nodes, together with workers')
    expect(skipped.account).toMatchObject({ outOfDate: 1, notChecked: 1 })
  })

  it('begins the plan with an unknown group, and refuses a usual name for a host without a Node', async () => {
    await ssh.start({ masters: ['c-1', 'c-2', 'c-3'], nodes: ['w-1'], etcd: ['db-1'] })
    await bed.startWorker()
    const masters = ['c-1', 'c-2', 'c-3']
    const plan = async (groups: Record<string, string[]>, more: object = {}) =>
      planOf(bed, bed.spec({ machines: await withInventory(groups), reboot: true, ...more }))
    const others = { rack1: masters, databases: ['db-1'], workers: ['w-1'] }

    const unknown = await plan(others)
    const skipped = await plan(others, { skipNodes: masters })
    const foreign = await plan({ master: ['db-1'], nodes: ['w-1'] })
    const corrected = await plan({ master: ['db-1'], masters: [], nodes: ['w-1'] })

    const text = stripVTControlCharacters(planText(unknown))
    expect(text).toMatch(/^UNKNOWN INVENTORY GROUP\n.*leaves out c-1, c-2, c-3, .* rack1 of hosts.ini.* masters/)
    expect(text).toContain('4 nodes: 1 out of date, 3 not included')
    expect([unknown, skipped, corrected].map((one) => exitCodeOfPlan(one, { strict: true }))).toEqual([7, 0, 0])
    expect(exitCodeOfPlan(unknown, {})).toBe(0)
    expect(foreign.refusals).toContainEqual(expect.stringMatching(/host-db-1.* group master, but has no Node/))
    expect(corrected.account?.reasons[0]).toMatchObject({ names: masters, why: 'no host in hosts.ini' })
  })
})

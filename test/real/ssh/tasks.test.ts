import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth, serving, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout("a user's own task", { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)

  async function start(programs: Readonly<Record<string, string>> = {}, nodes = ['w-1', 'w-2']): Promise<OwnTask> {
    await ssh.start({ nodes })
    await bed.startWorker()
    return OwnTask.create(ssh, programs)
  }

  const on = (name: string, command: string): Promise<string> => ssh.hosts.host(name).run(command)
  const cordoned = async (): Promise<unknown[]> =>
    (await bed.nodes()).filter(isCordoned).map((one) => one.metadata.name)
  const failed = (type: string, text: RegExp): object => ({ type, message: expect.stringMatching(text) })

  async function plan(spec: unknown): Promise<PlanReport> {
    return (await bed.startType('planRollout', spec, 'plan-of-task')).result()
  }

  it('prepares all hosts first, changes one after the other, and skips finished hosts', async () => {
    const task = await start({
      prepare: 'echo "$NODEROLL_CHANGE" > "$NODEROLL_STATE/prepared"',
      apply:
        '[ "$(cat "$NODEROLL_STATE/prepared")" = "$NODEROLL_CHANGE" ]; [ -z "$(cat)" ]; . ./settings; env > /etc/wanted',
      settings: 'export COLOUR=blue',
    })
    let prepared = ''
    beforeNth(bed, 'cordonNodes', 1, async () => {
      prepared = await on('w-2', `cat ${task.onHost}/state/prepared`)
    })

    const planned = await plan(task.spec())
    expect(planned).toMatchObject({ nodeCount: 2, refusals: [] })
    expect(planned.pools[0]?.why?.join()).toContain('(/etc/wanted is missing) on 2 machines')
    expect(await task.roll()).toMatchObject({ result: { outcome: 'done', done: { names: ['w-1', 'w-2'] } } })
    expect(await task.roll()).toMatchObject({ result: { outcome: 'done', done: { count: 0 } } })

    expect(await task.applied()).toEqual([1, 1])
    expect(prepared).toMatch(/^\w{10,}/)
    expect((await on('w-1', 'cat /etc/wanted')).split('\n')).toEqual(
      expect.arrayContaining([
        'NODEROLL_NODE=w-1',
        'NODEROLL_POOL=worker',
        'DEBIAN_FRONTEND=noninteractive',
        'NEEDRESTART_SUSPEND=1',
        'NODEROLL_ROLES=worker',
        `NODEROLL_CHANGE=${prepared.trim()}`,
        'HOME=/root',
        'COLOUR=blue',
      ]),
    )
    expect((await on('w-1', `stat -c %a ${task.onHost}`)).trim()).toBe('700')
    expect(await cordoned()).toEqual([])

    await on(
      'w-2',
      'rm /etc/wanted; echo "touch /var/run/reboot-required" | install -D /dev/stdin /etc/kernel/postinst.d/hook',
    )
    await task.write({ apply: 'touch /etc/wanted /run/reboot-required' })
    expect(await task.roll({ nodes: ['w-2'] }, { reboot: 'ifRequired' })).toMatchObject({ result: { outcome: 'done' } })
    expect(ssh.hosts.hosts.map(({ boots }) => boots)).toEqual([1, 2])
    expect(Number(await on('w-2', 'sort -u /etc/applied | wc -l'))).toBe(2)
  })

  it('refuses before any drain, and keeps the output of the programs on the host', async () => {
    const task = await start()
    const cases = [
      [{ check: 'echo s3cret' }, /w-1, w-2: check did not end with the line .*check\.log/],
      [{ check: 'echo current; exit 100' }, /exit code 100/],
      [{ check: 'echo "refused: $NODEROLL_NODE is full"' }, /on w-1: w-1 is full/],
      [{ check: 'echo "outdated: old"', prepare: 'echo s3cret; exit 7' }, /prepare .* exit code 7.*\/log on w-1/],
    ] as const

    for (const [programs, text] of cases) {
      await task.write(programs)
      const end = await task.roll()
      expect(end).toMatchObject(failed('SettingsRefused', text))
      expect(JSON.stringify(end)).not.toContain('s3cret')
    }

    expect(await on('w-1', `cat ${task.onHost}/runs/*/log`)).toContain('s3cret')
    expect([await task.applied(), await cordoned(), await bed.leaseHolder()]).toEqual([[0, 0], [], null])
    await expect(plan(task.spec({}, { path: '/etc' }))).rejects.toMatchObject({
      cause: { message: expect.stringContaining('tasks: [/etc]') },
    })
  })

  it('never brings a failing task to a second host, and lets an edit repair the first', async () => {
    const task = await start({ apply: 'touch /etc/wanted; exit 3' })

    expect(await task.roll()).toMatchObject(
      failed('MachineFailed', /exit code 3\. Its output is in \S+ on w-1.*state of its machine: running\.$/ms),
    )
    expect(await task.roll({ nodes: ['w-2'] })).toMatchObject(failed('SettingsRefused', /include w-1/))
    expect(await task.roll({ task: undefined })).toMatchObject(failed('SettingsRefused', /run that task again/))
    await task.write({ apply: 'rm -f /etc/wanted' })
    expect(await task.roll()).toMatchObject(failed('MachineFailed', /check then said "outdated.*back in service/s))
    expect([await task.applied(), await cordoned()]).toEqual([[2, 0], []])

    await task.write({ apply: 'touch /etc/wanted' })
    const end = await task.roll()

    expect(end).toMatchObject({ result: { outcome: 'done', lastError: null } })
    expect(end).not.toHaveProperty('result.openChanges')
    expect(await task.applied()).toEqual([3, 1])
    expect(Number(await on('w-1', 'sort -u /etc/applied | wc -l'))).toBe(1)
  })

  itBeforeRelease('leaves a slow program running, and keeps later rollouts out until it has ended', async () => {
    const task = await start({ apply: 'touch /etc/wanted; until [ -e /run/go ]; do sleep 0.1; done' })
    await on('w-1', 'touch /etc/wanted')

    const end = await task.roll({}, { timeout: '10s' })

    expect(end).toMatchObject(failed('MachineFailed', /task\.timeout.*unit noderoll-task-/))
    expect(await cordoned()).toEqual(['w-2'])
    expect(await task.roll()).toMatchObject(failed('SettingsRefused', /still running.*systemctl stop/))

    await on('w-1', 'touch /run/go; rm /etc/wanted')
    await on('w-2', 'touch /run/go; while systemctl -q is-active "noderoll-task-*"; do sleep 0.1; done')

    expect(await task.roll()).toMatchObject({ result: { outcome: 'done', done: { names: ['w-2', 'w-1'] } } })
    expect(await task.applied()).toEqual([1, 2])
  })

  it('is not done beside a half-changed host that a terminate has left, until a person accepts it', async () => {
    const task = await start({ apply: 'touch /etc/wanted; until [ -e /run/go ]; do sleep 0.1; done' }, [
      'w-1',
      'w-2',
      'w-3',
    ])
    const terminated = await bed.start(task.spec())
    await waitUntil(async () => (await task.applied())[0] === 1, { for: 'the start of apply on w-1' })
    await terminated.terminate()
    await on('w-1', 'systemctl stop "noderoll-task-*"')
    for (const name of ['w-2', 'w-3']) await on(name, 'touch /run/go')

    const end = await task.roll({ skipNodes: ['w-1'] })

    expect(end).toMatchObject(failed('VerifyFailed', /has begun on w-1, but is not finished/))
    expect([await task.applied(), await cordoned()]).toEqual([[1, 0, 0], ['w-1']])

    bed.breaksOnPurpose('w-1', 'a person accepts that it stays cordoned')
    const acceptance = { spec: task.spec(), id: leftOpenBy(end)[0]?.failure?.id, by: 'ops', reason: 'known' }
    await bed.endOf(await bed.startType('acceptFailure', acceptance))

    expect(await task.roll()).toMatchObject({ result: { outcome: 'done', skipped: [{ name: 'w-1' }] } })
    expect([await task.applied(), await cordoned()]).toEqual([[1, 1, 1], ['w-1']])
  })

  itBeforeRelease(
    'stops at a kubelet that has changed without kubernetesVersion, and then demands that version',
    async () => {
      const task = await start()
      const { kubelets } = bed.cluster
      const install = async (name: string, kubeletVersion: string): Promise<void> => {
        kubelets.script(name, { kubeletVersion })
        const isReported = async (): Promise<boolean> => JSON.stringify(await bed.node(name)).includes(kubeletVersion)
        await waitUntil(isReported, { for: `the version ${kubeletVersion} of ${name}` })
      }
      for (const name of ['w-1', 'w-2']) await install(name, 'v1.20.1')
      beforeNth(bed, 'awaitTask', 1, () => install('w-1', 'v1.20.2'))
      const changed = failed('VerifyFailed', /changed the kubelet from v1\.20\.1 to v1\.20\.2/)

      expect([await task.roll(), await task.roll()]).toMatchObject([changed, changed])
      expect([await task.applied(), await cordoned()]).toEqual([[2, 0], ['w-1']])

      const end = await task.roll({ verify: { timeout: '15s', settle: 0 } }, { kubernetesVersion: '1.20.2' })

      expect(end).toMatchObject(failed('VerifyFailed', /w-2: .*the kubelet reports 1\.20\.1/))
      expect(await cordoned()).toEqual(['w-2'])
    },
  )

  itBeforeRelease('moves a broken pod back, and stays on the first host, also after an edit', async () => {
    const task = await start()
    const { api } = bed.kube
    await runWorkload(api, 'Deployment', 'web', { on: {}, preferred: 'w-2' })
    await untilReadyReplicas(api, 'web', 1)
    bed.cluster.kubelets.script('w-1', { failingApps: ['web'] })
    const quick = { workloads: { timeout: '30s' } }

    expect(await task.roll(quick)).toMatchObject({ type: 'WorkloadsUnhealthy' })
    expect(await serving(api, 'web')).toMatchObject([{ spec: { nodeName: 'w-2' } }])
    expect(await task.roll(quick)).toMatchObject({ kind: 'failed' })
    await task.write({ apply: 'touch /etc/wanted /etc/other' })
    expect(await task.roll(quick)).toMatchObject({ kind: 'failed' })

    expect(await task.applied()).toEqual([expect.toSatisfy((count: number) => count >= 2), 0])
  })
})

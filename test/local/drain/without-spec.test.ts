import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { expectAsFound, found, patchNode } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, BUDGETS, evictions, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import {
  AT_ONCE,
  cordonedNodes,
  type DrainShell,
  drainShell,
  nodesOf,
  startTwoPools,
} from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { freePort } from '../../support/run/ports.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the commands beside noderoll drain, without a spec', {}, (bed) => {
  async function placeBlockedPod(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'db', 1)
  }

  async function startBlockedDrain(shell: DrainShell) {
    const start = await bed.kube.audit.mark()
    const drain = shell.start(`drain w-1 ${AT_ONCE}`)
    const isBlocked = async () => (await cordonedNodes(bed)).length > 0 && (await evictions(bed.kube, start)).length > 0
    await waitUntil(isBlocked, { for: 'a refused eviction', timeoutMs: 180_000, everyMs: 200 })
    return drain
  }

  it('after kill -9, status names the command that continues, and report shows the end', async () => {
    await placeBlockedPod()
    const shell = await drainShell(bed)
    await (await startBlockedDrain(shell)).kill()
    const holder = await bed.leaseHolder()

    const status = await shell.run('status')
    const another = await shell.run(`drain w-2 ${AT_ONCE}`)
    await bed.kube.api.ok('DELETE', `${BUDGETS}/db`)
    const again = await shell.run(`drain w-1 ${AT_ONCE} --verbose`)
    const report = await shell.run('report')

    expect([status.code, another.code, again.code, report.code]).toEqual([0, 3, 0, 0])
    for (const { text } of [status, another]) expect(text).toContain('noderoll drain w-1 --ready-timeout 1m')
    expect(holder).toContain(/continued \S+ \(run (\S+)\)/.exec(again.text)?.[1])
    expect([await cordonedNodes(bed), await nodesOf(bed, 'db'), await bed.leaseHolder()]).toEqual([
      ['w-1'],
      ['w-2'],
      null,
    ])
    expect(report.text).toMatch(/^# Drain in prod: done.*drain w-1.*1 drained/)
  })

  it('cancel does not reach another cluster whose context has the same name', async () => {
    await placeBlockedPod()
    const shell = await drainShell(bed)
    const drain = await startBlockedDrain(shell)
    const other = await bed.kube.kubeconfigFile('admin', `https://127.0.0.1:${await freePort()}`, { context: 'prod' })

    const wrong = await shell.run(`cancel --now --kubeconfig ${other}`)

    expect([wrong.code === 0, (await shell.run('status')).text]).toEqual([
      false,
      expect.stringContaining('a job is running'),
    ])
    await bed.kube.api.ok('DELETE', `${BUDGETS}/db`)
    expect((await drain.ended).code).toBe(0)
  })

  itBeforeRelease('cancel returns the node, and the next drain needs no acceptance', async () => {
    await placeBlockedPod()
    const before = await found(bed)
    const shell = await drainShell(bed)
    const drain = await startBlockedDrain(shell)

    const running = await shell.run('status')
    const cancel = await shell.run('cancel --now')
    const { code } = await drain.ended
    const status = await shell.run('status')

    expect([running.text, cancel.code, code]).toEqual([expect.stringContaining('a job is running'), 0, 5])
    expect(cancel.text).not.toContain('machines')
    expect(status.text).toMatch(/cancelled by tester.*w-1 is not cordoned/)
    await expectAsFound(bed, before)
    expect((await shell.run(`drain w-2 ${AT_ONCE}`)).code).toBe(0)
  })

  it('cancel does not call a running resize a drain', async () => {
    await placeBlockedPod()
    const shell = await drainShell(bed)
    await shell.commands.file('resize.json', bed.spec({ pools: { worker: { offering: 'large' } } }))
    const start = await bed.kube.audit.mark()
    const resize = shell.start('run --file resize.json --yes --node w-1')
    const isBlocked = async () => (await evictions(bed.kube, start)).length > 0
    await waitUntil(isBlocked, { for: 'a refused eviction', timeoutMs: 180_000, everyMs: 200 })

    const cancel = await shell.run('cancel --now')

    expect(cancel.text).toMatch(/the rollout of \S+ will stop soon.*finishes each machine/)
    expect([(await resize.ended).code, await cordonedNodes(bed)]).toEqual([5, []])
  })

  itBeforeRelease('status and report keep the fields and the file of a resize that has stopped', async () => {
    await placeBlockedPod()
    const shell = await drainShell(bed)
    await shell.commands.file(
      'resize.json',
      bed.spec({ pools: { worker: { offering: 'large' } }, drain: { timeout: '3s' } }),
    )
    // `shell.run` allows no field of a spec.
    const run = async (line: string) => {
      const { code, stdout, stderr } = await shell.start(line).ended
      return { code, text: `${stdout} ${stderr}`.replace(/\s+/g, ' ') }
    }
    expect((await run('run --file resize.json --yes --node w-1')).code).toBe(1)

    const [status, report] = [await run('status'), await run('report')]

    for (const { text } of [status, report]) expect(text).toMatch(/after 3 s \(drain\.timeout/)
    expect(report.text).toMatch(/noderoll undo --file \S/)
  })

  itBeforeRelease(
    'a move with a doubt ends with exit code 8, and release ends the protection of its old nodes',
    async () => {
      await startTwoPools(bed)
      await place(bed, 'web', { on: ['w-1'], startMs: 0 })
      await runWorkload(bed.kube.api, 'DaemonSet', 'agent', { on: { pool: 'old' }, replicas: 2 })
      const before = await found(bed)
      const shell = await drainShell(bed)

      const moved = await shell.run(`drain -l pool=old --to pool=new --soak 1s --report move.json ${AT_ONCE}`)
      const status = await shell.run('status')

      expect([moved.code, status.code, await cordonedNodes(bed)]).toEqual([8, 0, ['w-1', 'w-2']])
      for (const { text } of [moved, status])
        expect(text).toMatch(/Keep the old nodes.*default\/agent.*noderoll release/)
      const report = JSON.parse(await readFile(join(shell.commands.folder, 'move.json'), 'utf8'))
      expect(report.drain).toMatchObject({ doubts: [{ code: 'daemonSetOnlyOnOld' }], areProtected: true })
      expect((await bed.node('w-1')).metadata.annotations).toMatchObject({ 'karpenter.sh/do-not-disrupt': 'true' })

      expect([(await shell.run('release')).code, await cordonedNodes(bed)]).toEqual([0, ['w-1', 'w-2']])
      expect((await bed.node('w-1')).metadata.annotations).not.toHaveProperty(['karpenter.sh/do-not-disrupt'])
      expect((await shell.run('uncordon -l pool=old')).code).toBe(0)
      await expectAsFound(bed, before)
    },
  )

  itBeforeRelease(
    'a later resize says that a drained node is cordoned, and rolls it after kubectl uncordon',
    async () => {
      await bed.startCluster({ workers: 2 })
      const shell = await drainShell(bed)
      await shell.commands.file('resize.json', bed.spec({ pools: { worker: { offering: 'large' } } }))
      expect((await shell.run(`drain w-1 ${AT_ONCE}`)).code).toBe(0)

      const plan = await shell.commands.run(['plan', '--file', 'resize.json'])
      await patchNode(bed, 'w-1', { spec: { unschedulable: null } })
      const resize = await shell.commands.run(['run', '--file', 'resize.json', '--yes'])

      expect(plan.stdout).toMatch(/w-1.*cordoned/)
      expect([resize.code, ...bed.cluster.machines.map(({ offering }) => offering)]).toEqual([0, 'large', 'large'])
      expect([await cordonedNodes(bed), (await bed.nodes()).flatMap(marksOf)]).toEqual([[], []])
    },
  )
})

import { mkdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { addStuckBudget, runWorkload } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { commandsFor, reportIn } from '../support/rollout/run-commands.ts'

const RUN = ['run', '--yes', '--report', 'report.json']

describeRollout('run --report', {}, (bed) => {
  it('refuses a path that cannot work, and reports a plan that was refused', async () => {
    await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ pools: { worker: { offering: 'large' } } })
    const commands = await commandsFor(spec)
    await commands.file('spec.json', spec)

    for (const [path, why] of [
      ['missing/report.md', 'its folder does not exist'],
      ['report.pdf', 'end the name with .md, .html or .json'],
      ['./spec.json', 'would overwrite the spec'],
    ] as const) {
      const ended = await commands.run(['run', 'spec.json', '--yes', '--report', path])
      expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining(why) })
    }
    expect(await commands.run([...RUN, '--node', 'w-9'])).toMatchObject({ code: 3 })

    expect(await reportIn(commands)).toMatchObject({
      outcome: 'failed',
      error: expect.stringMatching(/not start.*w-9/),
    })
    expect([await bed.record(), bed.acts()]).toEqual([{}, []])
  })

  it('names the predicted failure that has kept a strict rollout from starting', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'single', { on: 'w-2' })
    await addStuckBudget(bed.kube.api, 'single', 1)
    const commands = await commandsFor(bed.spec({ pools: { worker: { offering: 'large' } } }))

    expect(await commands.run([...RUN, '--strict'])).toMatchObject({ code: 7 })

    expect((await reportIn(commands)).error).toContain('budget default/single needs pods')
  })

  it('reports a cancel, a success and nothing to do, and keeps the exit code if a file fails', async () => {
    await bed.startCluster({ workers: 2 })
    const pools = { worker: { offering: 'large' } }
    const commands = await commandsFor(bed.spec({ pools, stages: [{ nodes: 1 }, { approval: true }] }))
    await mkdir(join(commands.folder, 'lost'))

    const waiting = commands.start([...RUN, '--report', 'lost/report.md', '--report', 'report.html'])
    await waiting.said('noderoll approve')
    expect(await reportIn(commands)).toMatchObject({ outcome: 'running', error: expect.stringContaining('killed') })
    await rm(join(commands.folder, 'lost'), { recursive: true })
    waiting.signal('SIGTERM')

    expect(await waiting.ended).toMatchObject({ code: 5, stderr: expect.stringContaining('the report lost/report.md') })
    expect(await reportIn(commands)).toMatchObject({ outcome: 'cancelled', nodes: [{ name: 'w-1', outcome: 'done' }] })
    expect(await readFile(join(commands.folder, 'report.html'), 'utf8')).toContain('<title>Rollout of prod: cancelled')

    await commands.file('rollout.yaml', bed.spec({ pools }))
    expect(await commands.run(RUN)).toMatchObject({ code: 0 })
    const to = '6.1.0-simulated'
    expect(await reportIn(commands)).toMatchObject({
      outcome: 'done',
      nodes: [{ name: 'w-2', outcome: 'done', rebooted: true, kernel: { from: to, to } }],
      otherNodes: [{ group: 'changed', names: ['w-1'] }],
    })

    expect(await commands.run(RUN)).toMatchObject({ code: 0 })
    expect(await reportIn(commands)).toMatchObject({
      outcome: 'done',
      error: null,
      nodes: [],
      otherNodes: [{ group: 'current', names: ['w-1', 'w-2'] }],
    })
  })
})

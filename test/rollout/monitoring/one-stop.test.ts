import { expect, it } from 'vitest'
import { startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor, reportIn } from '../../support/rollout/run-commands.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('one stop', {}, (bed) => {
  async function withoutCapacity(workers: number) {
    const { cloud } = await bed.startCluster({ workers })
    cloud.faults.add({ call: 'start', offering: 'large', count: null, effect: { kind: 'capacity' } })
  }

  it('has the same retry, with the options of the run, in the terminal, the result, the report and the status', async () => {
    await withoutCapacity(2)
    const spec = bed.spec({ pools: { worker: { offering: 'large' } } })
    const commands = await commandsFor(spec)
    await commands.file('prod.yaml', spec)

    const { stdout, stderr } = await commands.run(
      'run prod.yaml --local -y --strict --report report.json -o json'.split(' '),
    )
    const status = await commands.run(['status', 'prod.yaml', '--local'])

    const { remedies } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').result
    expect(remedies[0].command.join(' ')).toBe('noderoll run --file SPEC --strict --report report.json')
    expect((await reportIn(commands)).remedies).toEqual(remedies)
    for (const text of [stderr, status.stdout])
      expect(text).toContain('  noderoll run --file prod.yaml --strict --report report.json --local\n')
  })

  it('names a shared cause once in its notification, and then the ways out', async () => {
    await withoutCapacity(5)
    const receiver = await startWorkerWithEndpoints(bed, () => ({ status: 204 }))
    let off = 0
    bed.beforeStep = async (step) => {
      if (step === 'resizeMachine' && ++off < 4) await waitUntil(() => off >= 4, { for: 'the other machines' })
    }

    await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 4 } }, notify: ['hook'] })

    const call = await waitUntil(() => receiver.calls.find(({ body }) => body.type === 'rollout.failed'), { for: 'it' })
    const text = call.body.data.lines.join('\n')
    expect(text.match(/^State: /gm), text).toHaveLength(1)
    expect(text).toMatch(
      /The same for w-., w-., w-.\.\n(.*\n)+Next: .*\n {2}noderoll start --file SPEC\n {2}temporal workflow start/,
    )
    expect(text).toContain('\n  noderoll undo --file SPEC\n')
  })
})

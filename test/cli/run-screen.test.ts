import { expect, it } from 'vitest'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { commandsFor } from '../support/rollout/run-commands.ts'

describeRollout('noderoll run with its own Temporal server', {}, (bed) => {
  it('leaves a line for each node in a terminal, and no link that has ended with the server', async () => {
    await bed.startCluster({ workers: 2 })
    const commands = await commandsFor(bed.spec({ pools: { worker: { offering: 'large' } } }))

    const screen = commands.screen(['run', '--yes'])
    await screen.shows(/^Web UI, while this command runs: http:\/\/[\d.:]+$/m)
    expect(await screen.ended).toBe(0)
    await screen.shows('2 nodes rolled')

    const left = screen.everything().join('\n')
    expect(left).toMatch(/^w-1 done, [\d.]+s\nw-2 done, [\d.]+s$/m)
    expect(left).not.toContain('http')
  })
})

import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { run as runCommand } from '../../../scripts/cache.mjs'
import { beginReplacement } from '../../../src/local/terraform-module.ts'
import { isInHistory, ROOT } from '../../compatibility/releases.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { addBarePod } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { cordonedNodes, nodesOf, startTwoPools } from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { startPoolBed } from '../../support/terraform/pool-bed.ts'

const RELEASE = '65650164'
const ended = (code: number, pools: string[], words: RegExp) => ({ code, pools, text: expect.stringMatching(words) })

describeRollout('the first apply of the Terraform module', {}, (bed) => {
  it('keeps a pool that it also replaces, until the user names it', async () => {
    const { apply, createEarlier } = await startPoolBed(bed, { blue: null })
    await createEarlier({ pool: { name: 'blue' } })
    await place(bed, 'web', { on: ['blue-1'], startMs: 0 })
    const asked = ended(1, ['blue', 'green'], /with nodes: blue\..*replaces = \{ "green" = \["NAME"\] \}/)

    expect(await apply('green')).toEqual(asked)
    expect(await apply('green')).toEqual(asked)
    expect(await apply('green', { replaces: { green: ['bleu'] } })).toEqual(ended(1, ['blue', 'green'], /names bleu/))
    expect(await apply('red')).toEqual(ended(1, ['blue', 'green', 'red'], /replaces = \{ "red"/))
    expect([await nodesOf(bed, 'web'), await cordonedNodes(bed)]).toEqual([['blue-1'], []])

    expect(await apply('red', { replaces: { red: ['blue'] } })).toEqual(ended(0, ['red'], /from 4 nodes/))
    expect(await nodesOf(bed, 'web')).toEqual([expect.stringMatching(/^red-/)])
  })

  it('keeps the first pool of a new cluster, if its apply has failed before noderoll', async () => {
    const { apply } = await startPoolBed(bed, { blue: null })
    expect(await apply('blue', { context: 'missing' })).toEqual(ended(1, ['blue'], /has no context/))

    expect(await apply('green')).toEqual(ended(1, ['blue', 'green'], /may replace another pool/))
  })

  it('takes no new pool for an old one, if the clock of this computer is ahead', async () => {
    const HOUR_MS = 3_600_000
    const firstPlanMs = Date.now() - 60_000
    await startTwoPools(bed)
    const call = { module: 'this', selector: 'role=web', to: 'pool=new', firstPlanMs: firstPlanMs + HOUR_MS }

    vi.setSystemTime(Date.now() + HOUR_MS)
    const found = await beginReplacement(bed.target().kubernetes, call).finally(() => vi.useRealTimers())

    expect(found).toEqual({ nothingToMove: 'no node is older than the module' })
  })

  it('moves nothing for an existing pool, or beside one, and names a pool that has the same label', async () => {
    const { applyAll, createEarlier } = await startPoolBed(bed, { gpu: 'gpu' })
    const spot = { name: 'spot' }
    await createEarlier({ pool: { name: 'blue' }, spot })
    await place(bed, 'web', { on: ['spot-1'], startMs: 0 })
    const apply = (more = {}) => applyAll({ pool: { name: 'blue', move: {} }, spot, ...more })

    expect(await apply()).toEqual(ended(1, ['blue', 'spot'], /role=web also matches spot/))
    await labelNodes(bed, ['spot-1', 'spot-2'], { role: 'spot' })
    expect(await apply()).toEqual(ended(0, ['blue', 'spot'], /nothing to move: blue is older than the module/))

    const withGpu = (more = {}) => apply({ gpu: { name: 'gpu', move: { nodes: 'role=gpu', ...more } } })
    expect(await withGpu()).toEqual(ended(1, ['blue', 'gpu', 'spot'], /replaces = \{ "gpu" = \[\] \}/))
    expect(await withGpu({ replaces: { gpu: [] } })).toEqual(ended(0, ['blue', 'gpu', 'spot'], /nothing to move/))
    expect([await nodesOf(bed, 'web'), await cordonedNodes(bed)]).toEqual([['spot-1'], []])
  })

  it('protects a pool whose name is its key, and lets a revert return to it', async () => {
    const { applyAll, createEarlier } = await startPoolBed(bed)
    const apply = (name: string) => applyAll({ pool: { name, isKeyed: true, move: {} } })
    await createEarlier({ pool: { name: 'blue', isKeyed: true } })
    expect(await apply('blue')).toMatchObject({ code: 0 })
    await addBarePod(bed.kube.api, 'debug', 'blue-1')
    expect(await apply('green')).toEqual(ended(1, ['blue', 'green'], /default\/debug/))
    await place(bed, 'web', { on: ['green-1'], startMs: 0 })

    expect(await apply('blue')).toEqual(ended(0, ['blue'], /from 2 nodes of pool=green/))
    expect(await nodesOf(bed, 'web')).toEqual([expect.stringMatching(/^blue-/)])
  })

  it('replaces nothing after an upgrade from 0.14.0', async ({ skip }) => {
    if (!(await isInHistory(RELEASE))) skip(`the git history does not contain ${RELEASE}; run git fetch --unshallow`)
    const { apply, createEarlier, write, run, commands } = await startPoolBed(bed)
    await runCommand('git', ['archive', '-o', join(commands.folder, 'old.tar'), `${RELEASE}:deploy/terraform`], {
      cwd: ROOT,
    })
    await runCommand('tar', ['-xf', 'old.tar', '--one-top-level'], { cwd: commands.folder })
    await createEarlier({ pool: { name: 'blue', move: { source: './old', program: ['true'] } } })

    await write({ pool: { name: 'blue', move: {} } })

    expect((await run('plan')).stdout).toContain('4 to add, 0 to change, 0 to destroy')
    expect(await apply('blue')).toEqual(ended(0, ['blue'], /blue is older than the module/))
    expect(await apply('green')).toEqual(ended(0, ['green'], /from 2 nodes of pool=blue/))
  })
})

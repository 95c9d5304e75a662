import { expect, it } from 'vitest'
import { offerings } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'

const LARGE = { pools: { worker: { offering: 'large' } } }
const REFUSED = { kind: 'status', status: 400, message: 'not for this machine' } as const

describeRollout('a setting that the provider refuses after the stop', { keepsWorker: true }, (bed) => {
  it.each([
    ['offering', 'large', 'setOffering', REFUSED],
    ['rootDiskGiB', 80, 'growRootDisk', { kind: 'noEffect' }],
    ['affinityGroups', ['spread-a'], 'setAffinityGroups', REFUSED],
  ] as const)('%s stops no node in a rollout without it', async (field, value, call, effect) => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    cloud.faults.add({ call, effect, count: null })
    await bed.startWorker()

    const first = await bed.roll({ pools: { worker: { [field]: value } } })
    const second = await bed.roll({ pools: { worker: {} } })

    const warning = expect.stringContaining(`refused pools.worker.${field}, so noderoll no longer stores it`)
    expect(first).toMatchObject({ type: 'MachineFailed', result: { warnings: expect.arrayContaining([warning]) } })
    expect(first).toMatchObject({ result: { account: { soFar: { changed: { count: 0 }, notYet: { count: 2 } } } } })
    expect([outcomeOf(second), stopped(bed)], sayEnd(second)).toEqual(['done', ['w-1']])
    expect(sayEnd(second)).toContain(`leaves out pools.worker.${field}`)
  })

  it.each([
    ['the same spec finishes the pool', LARGE, ['large', 'large']],
    ['an undo restores the changed machine', { ...LARGE, undo: true }, ['small', 'small']],
    ['a spec without it changes no machine', { pools: { worker: {} } }, ['large', 'small']],
  ])('after it has reached another machine, %s', async (_, next, expected) => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    cloud.faults.add({ call: 'setOffering', machine: 'w-2', effect: REFUSED, count: 1 })
    await bed.startWorker()
    const soFar = { changed: { names: ['w-1'] }, begun: { count: 0 }, notYet: { names: ['w-2'] } }
    expect(await bed.roll(LARGE)).toMatchObject({ type: 'MachineFailed', result: { account: { soFar } } })

    const end = await bed.roll(next)

    expect([outcomeOf(end), offerings(bed)], sayEnd(end)).toEqual(['done', expected])
  })

  it('stays stored if an earlier rollout has proven it, so that a retry changes the machine', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    expect(outcomeOf(await bed.roll(LARGE))).toBe('done')
    cloud.machine('w-2').offering = 'small'
    cloud.faults.add({ call: 'setOffering', effect: REFUSED, count: 1 })
    expect(outcomeOf(await bed.roll({ pools: { worker: {} } }))).toBe('MachineFailed')

    const end = await bed.roll({ pools: { worker: {} } })

    expect([outcomeOf(end), offerings(bed)], sayEnd(end)).toEqual(['done', ['large', 'large']])
  })
})

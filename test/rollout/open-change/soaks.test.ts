import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { NO_ERRORS, reading, startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { outcomeOf, rollSkipping, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { makeNotReady } from '../../support/rollout/story-world.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'
import { waitUntil } from '../../support/wait.ts'

const HOUR_MS = 3_600_000
const pools = { worker: { offering: 'large' } }
const SPARE = 'workers000002'

useTimeSkipping()

describeRollout('a soak that has not passed', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('fails each retry while the nodes of the last stage are not Ready', async () => {
    const { kubelets } = await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    beforeNth(bed, 'checkSoak', 1, () => makeNotReady(bed, 'w-1', 'w-2'))
    const limits = { preflight: { timeout: '2s' }, verify: { timeout: '2s', settle: 0 }, workloads: { timeout: '2s' } }
    const spec = { pools, stages: [{ soak: '2s' }], checkInterval: '1s' }
    const first = await bed.roll(spec)

    for (const next of [spec, { pools }])
      expect(await planOf(bed, bed.spec(next))).toMatchObject({
        schedule: { pools: [{ stages: [{ nodes: 0, soakSeconds: 2 }] }] },
        expectedSeconds: 2,
      })

    const retry = await bed.roll({ ...spec, ...limits })

    expect([outcomeOf(first), retry.kind], sayEnd(retry)).toEqual(['SoakFailed', 'failed'])

    for (const name of ['w-1', 'w-2']) kubelets.script(name, { neverReady: false })
    await kubelets.untilReady()

    expect(await bed.roll(spec)).toMatchObject({ result: { outcome: 'done', state: 'Running' } })
  })

  it.each([
    ['the last stage', 1],
    ['the canary', 2],
  ])('begins again from zero after a cancel in the soak of %s', async (_, workers) => {
    await bed.startCluster({ workers })
    await bed.startWorker()
    const spec = bed.spec({ pools, stages: [{ nodes: 1, soak: '1h' }], checkInterval: '20m' })
    const first = await bed.start(spec)
    await untilHold(first, 'soak')
    await first.signal('cancel')
    await bed.endOf(first)

    const retry = await bed.startType('clusterRollout', spec, undefined, bed.skipping)
    const end = await bed.endOf(retry)

    const { timesOf } = await timelineOf(bed.client, retry)
    const hoursUntil = (ms: number) => Math.floor((ms - Math.min(...timesOf('takeLease'))) / HOUR_MS)
    expect(sayEnd(end)).toMatch(/^done/)
    expect([...timesOf('stopMachine'), ...timesOf('release')].map(hoursUntil)).toEqual(Array(workers).fill(1))
    expect(stopped(bed)).toHaveLength(workers)
  })

  // After a hold with skipped time, the new Node looks older than the choice of its predecessor, as after a long pause.
  it.each([
    ['looks older than the last choice', 4],
    ['is new', 0],
  ])('watches an added instance whose Node %s', async (_, unknownReadings) => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    let left = unknownReadings
    await startWorkerWithEndpoints(bed, () => reading(left-- > 0 ? Number.NaN : 0))
    beforeNth(bed, 'checkSoak', 1, () => makeNotReady(bed, SPARE))
    const rules = { stages: [{ nodes: 1, soak: '1h' }], gates: [NO_ERRORS], checkInterval: '20m' }

    const end = await rollSkipping(bed, azure.spec({ pools: { worker: { maxSurge: 1, maxUnavailable: 1 } }, ...rules }))

    expect(sayEnd(end)).toMatch(new RegExp(`^SoakFailed: .*${SPARE}`, 's'))
    expect(azure.deletions()).toHaveLength(1)
  })

  it('does not pass without its only canary, which another client has deleted', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    await bed.startWorker()
    bed.breaksOnPurpose(azure.nodeNames(), 'another client deletes the replacement')
    let observed: string[] = []
    let checks = 0
    bed.beforeStep = async (name) => {
      if (name !== 'checkSoak') return
      // An autoscaler removes an empty node, and Azure's automatic repair removes an unhealthy one.
      if (++checks === 1) azure.arm.scaleSets.deleteInstances('workers', [2])
      const names = async () => (await bed.nodes()).map(({ metadata }) => metadata.name)
      await waitUntil(async () => !(await names()).includes(SPARE), { for: 'the deletion of the canary' })
      observed = (await names()).filter((node) => node > SPARE)
    }
    const stages = [
      { nodes: 1, soak: '2s' },
      { approval: true, approvalTimeout: '1s' },
    ]

    const end = await azure.roll({ pools: { worker: {} }, stages, checkInterval: '1s' })

    const hasSoakedAnother = observed.length > 0
    expect(hasSoakedAnother || outcomeOf(end) === 'SoakFailed', sayEnd(end)).toBe(true)
  })
})

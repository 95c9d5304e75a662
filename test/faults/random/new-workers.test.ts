import { setTimeout as sleep } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { CRASHES, Living, RESIZE } from '../../rollout/living/living.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const STORY = fc.record({
  origin: fc.constantFrom('was there', 'is installed', 'wakes from zero', 'grows', 'never runs'),
  replicas: fc.constantFrom(1, 2, 4),
  node: fc.constantFrom('w-1', 'w-4'),
  fate: fc.constantFrom('turns unready', 'crashes', 'loses its node label', 'is scaled to zero', 'is deleted'),
})
const KNOWN = { origin: 'is installed', replicas: 2, node: 'w-4', fate: 'crashes' } as const
const STORIES = [
  KNOWN,
  ...(await fc.sample(fc.noBias(STORY), { numRuns: Number(process.env.NODEROLL_RANDOM_CASES ?? 2) })),
]

describeRollout('a new worker before each activity changes no verdict', { judgesItself: true }, (bed) => {
  const ops = new Living(bed)

  /** The application has its origin after the first node, and meets its fate in the second. */
  async function play({ origin, replicas, node, fate }: (typeof STORIES)[number], forgets: boolean) {
    bed.forgets = forgets
    await ops.start(4)
    const label = (shop: string | null) => patchNode(bed, node, { metadata: { labels: { shop } } })
    const create = (count: number, more = {}) =>
      ops.workload('Deployment', 'shop', count, { on: { shop: 'yes' }, ...more })
    await label('yes')
    const first = { 'was there': replicas, 'wakes from zero': 0, grows: 1 }[origin as string]
    if (first !== undefined) await create(first)
    beforeNth(bed, 'chooseNodes', 2, async () => {
      if (origin === 'never runs') return create(replicas, { annotations: CRASHES, untilReady: false })
      await (first === undefined ? create(replicas) : ops.scale('Deployment', 'shop', replicas))
      await ops.untilStatus('Deployment', 'shop', replicas)
      // The proof takes one second, and times are rounded.
      await sleep(2_500)
    })
    const fates = {
      'turns unready': () => ops.crash('shop'),
      crashes: async () => bed.cluster.kubelets.script(node, { failingApps: ['shop'] }),
      'loses its node label': () => label(null).then(() => ops.deletePods('shop', node)),
      'is scaled to zero': () => ops.scale('Deployment', 'shop', 0),
      'is deleted': () => ops.api.ok('DELETE', '/apis/apps/v1/namespaces/default/deployments/shop'),
    }
    ops.atStopOf('w-2', async () => {
      await fates[fate]()
      await waitUntil(async () => (await ops.ready('shop')) === 0, { for: 'the fate' })
      bed.expiresAt = /^awaitWorkloads.*shop has 0 of/
    })
    return ops.run({ ...RESIZE, nodes: ['w-1', 'w-2'], workloads: { timeout: '20s' } })
  }

  it.each(STORIES)('%#: an application of $replicas on $node $origin, and $fate', async (story) => {
    const ofOneWorker = await play(story, false)
    await bed.clean()
    const ofNewWorkers = await play(story, true)

    const isOutage = story.origin !== 'never runs' && !story.fate.startsWith('is ')
    expect([ofOneWorker, ofNewWorkers], ops.said).toEqual(Array(2).fill(isOutage ? 'WorkloadsUnhealthy' : 'done'))
  })
})

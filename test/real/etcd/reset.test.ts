import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { isInHistory, LAST_RELEASE } from '../../compatibility/releases.ts'
import { beginAndKill, endAfterHandOver, handedOver } from '../../compatibility/upgrade-bed.ts'
import { outOfService, RESIZE, rollUntilOff, stops } from '../../rollout/temporal/scenes.ts'
import { StackedControlPlane } from '../../support/kubernetes/stacked-control-plane.ts'
import { sayEnd } from '../../support/open-change/ends.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { resetBefore } from '../../support/temporal/reset.ts'

const CONTROL = {
  ...RESIZE,
  pools: { control: { offering: 'large' } },
  acceptApiDowntime: true,
  preflight: { timeout: '180s' },
  verify: { timeout: '180s', settle: 0 },
} as const

let kube: StackedControlPlane
let bed: RolloutBed

beforeAll(async () => {
  kube = await StackedControlPlane.start(1)
  bed = await RolloutBed.open({ controlPlane: kube })
})
beforeEach(async () => {
  await bed.startCluster({ control: 1, workers: 1 })
  kube.liveOn(bed.cluster)
  await bed.startWorker()
})
afterEach(async () => {
  await kube.repair()
  await bed.clean()
})
afterAll(async () => {
  await bed.close()
  await kube.stop()
})

function untilStarted(): Promise<void> {
  return expect.poll(() => bed.cluster.cloud.machine('c-1').power, { timeout: 90_000 }).toBe('running')
}

it.each([
  ['drainNode', 2],
  ['checkSpec', 2],
  ['stopMachine', 1],
])('CKS-24 finishes the only control node, which is off at a reset to %s', async (before, stopCount) => {
  const { handle, goOn } = await rollUntilOff(bed, 1, CONTROL)

  const again = await resetBefore(bed.client, handle, before).finally(goOn)

  await untilStarted()
  const end = await bed.endOf(again)
  expect(end, sayEnd(end)).toMatchObject({ result: { outcome: 'done', done: { names: ['c-1'] } } })
  expect(bed.cluster.cloud.machine('c-1').offering).toBe('large')
  expect([await outOfService(bed), stops(bed).length]).toEqual([[], stopCount])
})

it('CKS-24 starts the only control node of a newer rollout, which the reset of an ended one terminates', async () => {
  const first = await bed.start(bed.spec(RESIZE))
  await bed.endOf(first)
  const ended = bed.client.workflow.getHandle(first.workflowId, (await first.describe()).runId)
  const { goOn } = await rollUntilOff(bed, 1, CONTROL)

  const again = await resetBefore(bed.client, ended, 'chooseNodes').finally(goOn)

  await untilStarted()
  expect(await bed.endOf(again)).toMatchObject({ type: 'LeaseLost' })
  expect(await outOfService(bed)).toEqual(['c-1 cordoned'])
})

it('CKS-24 the hand-over finishes the only control node, which an older release has left off', async ({ skip }) => {
  if (!(await isInHistory(LAST_RELEASE))) skip('the git history lacks the last release; run git fetch --unshallow')
  await bed.stopWorker()
  const old = await beginAndKill(bed, LAST_RELEASE, bed.spec(CONTROL), (kill) =>
    bed.cluster.cloud.onRequest({ call: 'setOffering' }, kill),
  )

  await bed.startWorker()

  expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver('c-1'))
  expect([await outOfService(bed), bed.cluster.cloud.machine('c-1').offering]).toEqual([[], 'large'])
})

import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { batchesOf } from '../../support/rollout/batch-history.ts'
import { expectAsFound, found, isCordoned, stopMachine, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { atLookOfAct } from '../../support/rollout/drain-story.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a stopped machine that another client starts during the rollout', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  async function startedBySomebody(name: string): Promise<void> {
    const { cloud } = bed.cluster
    cloud.act(name, { kind: 'start' })
    await cloud.untilMachine(name, 'runs', ({ power }) => power === 'running')
  }

  /** Starts the machine of w-1 after noderoll has cordoned the node, and right before noderoll changes the machine. */
  function startAtLook(): void {
    atLookOfAct(bed, 'w-1', () => startedBySomebody('w-1'), 'arrival')
  }

  it('CKS-13, CKS-16 is drained before its stop if it was started during preflight', async () => {
    await bed.startCluster({ workers: 2 })
    await stopMachine(bed, 'w-1')
    bed.cluster.kubelets.script('w-2', { neverReady: true })
    await untilReadiness(bed, 'w-2', false)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ ...TO_LARGE, preflight: { timeout: '60s' }, batchTimeout: '120s' }))
    await waitUntil(async () => (await handle.query<Progress>('progress')).batch?.recovery, {
      for: 'the recovery batch',
    })

    await startedBySomebody('w-1')
    await untilReadiness(bed, 'w-1', true)
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-1' })
    const [pod] = await podsOf(bed.kube.api, 'web')
    bed.cluster.kubelets.script('w-2', { neverReady: false })
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running', done: { names: ['w-1', 'w-2'] } },
    })
    expect(bed.acts(false)).toEqual(
      ['w-1', 'w-2'].flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`]),
    )
    const [first, ...others] = (await evictions(bed.kube, position)).filter(({ code }) => code === 201)
    expect([first?.name, others]).toEqual([pod?.metadata.name, []])
    const stop = bed.cluster.cloud.log.acts().find(({ call }) => call === 'stop')
    expect(stop?.at).toBeGreaterThanOrEqual(first?.time ?? Number.POSITIVE_INFINITY)
    expect((await batchesOf(handle)).map(({ nodes, recovery }) => [...nodes, recovery])).toEqual([
      ['w-1', true],
      ['w-1', false],
      ['w-2', false],
    ])
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  })

  it('CKS-13, K1 is not stopped, and the rollout fails, if it was started after its node was cordoned', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    await stopMachine(bed, 'w-1')
    startAtLook()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringMatching(
        /could not stop w-1: the machine was off when the batch was planned, .*Start the rollout again[\s\S]*\nState: noderoll returned w-1 to its previous state/,
      ),
      result: { failed: [{ node: 'w-1', step: 'stop' }], leftCordoned: [] },
    })
    expect(bed.acts(false)).toEqual([])
    await untilReadiness(bed, 'w-1', true)
    await expectAsFound(bed, before)
  })

  it('CKS-11, K3 returns to service without a restart if its settings are up to date', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    await stopMachine(bed, 'w-1')
    startAtLook()
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running', done: { names: ['w-1'] } },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })
})

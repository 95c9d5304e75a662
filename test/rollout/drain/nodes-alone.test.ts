import { expect, it } from 'vitest'
import { progressQuery } from '../../../src/api/messages.ts'
import { type DrainRequest, NoderollClient } from '../../../src/client/index.ts'
import { cordon, expectAsFound, found } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, evictions } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowDrain, cordonedNodes, drainSpec, nodesOf, startTwoPools } from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { stockShell } from '../../support/temporal/stock-shell.ts'
import { waitUntil } from '../../support/wait.ts'

useTimeSkipping()

describeRollout('a drain on a shared worker, with the roles of the chart', { judgesItself: true }, (bed) => {
  async function startBlockedCluster(): Promise<{ spec: DrainRequest; untilBlocked: () => Promise<unknown> }> {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'db', 1)
    await allowDrain(bed)
    await bed.startWorker()
    const start = await bed.kube.audit.mark()
    const isBlocked = async () => (await cordonedNodes(bed)).length > 0 && (await evictions(bed.kube, start)).length > 0
    return {
      spec: drainSpec(bed, { names: ['w-1'] }),
      untilBlocked: () => waitUntil(isBlocked, { for: 'a refused eviction', everyMs: 200 }),
    }
  }

  it("Temporal's SDK drains a node", async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1'], startMs: 0 })
    await allowDrain(bed)
    await bed.startWorker()

    const drain = await bed.start(drainSpec(bed, { names: ['w-1'] }))

    expect(await drain.result()).toMatchObject({ outcome: 'done', drain: { emptied: { names: ['w-1'] } } })
    expect([await cordonedNodes(bed), await nodesOf(bed, 'web'), bed.acts()]).toEqual([['w-1'], ['w-2'], []])
  })

  it('drains both of two nodes at once, so the first that blocks holds up no other', async () => {
    await bed.startCluster({ workers: 3 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await place(bed, 'queue', { kind: 'StatefulSet', on: ['w-2'], startMs: 0 })
    await allowDrain(bed)
    await bed.startWorker()
    const start = await bed.kube.audit.mark()
    await Promise.all(['db', 'queue'].map((name) => addStuckBudget(bed.kube.api, name, 1)))

    const drain = await bed.start(drainSpec(bed, { names: ['w-1', 'w-2'] }))

    const asked = async () => JSON.stringify(await evictions(bed.kube, start))
    await waitUntil(async () => /db-0/.test(await asked()) && /queue-0/.test(await asked()), { for: 'both evictions' })
    await drain.signal('cancel', { now: true })
    expect(await drain.result()).toMatchObject({ outcome: 'cancelled' })
    expect([await nodesOf(bed, 'db'), await nodesOf(bed, 'queue')]).toEqual([['w-1'], ['w-2']])
  })

  it('the typed client moves a pool, and gets an all-clear', async () => {
    await startTwoPools(bed)
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    await allowDrain(bed)
    await allowTestPod(bed)
    await bed.startWorker()
    const noderoll = new NoderollClient({ client: bed.client, taskQueue: bed.taskQueue })

    const move = await noderoll.startRollout(drainSpec(bed, { selector: 'pool=old', to: 'pool=new', soak: '2s' }))

    expect(await move.result()).toMatchObject({ outcome: 'done', drain: { doubts: [], areProtected: false } })
    expect([await cordonedNodes(bed), (await nodesOf(bed, 'web')).join()]).toEqual([
      ['w-1', 'w-2'],
      expect.stringMatching(/^w-[34],w-[34]$/),
    ])
  })

  it("Temporal's CLI starts, queries and cancels a drain", async () => {
    const { spec, untilBlocked } = await startBlockedCluster()
    const [before, { type, save }] = [await found(bed), await stockShell(bed)]
    const workflow = (words: string) => type(`temporal workflow ${words} --workflow-id cluster-rollout/prod`)
    await save(spec)

    await workflow(`start --type clusterRollout --task-queue ${bed.taskQueue} --input-file rollout.json`)
    await untilBlocked()
    const progress = await workflow('query --name progress')
    await workflow(`signal --name cancel --input '{"now":true}'`)

    expect(progress).toMatch(/"w-1".*"drain/s)
    expect(await workflow('result')).toMatch(/"outcome":\s*"cancelled"/)
    await expectAsFound(bed, before)
  })

  it("Temporal's CLI queries and cancels an uncordon, and runs another to its end", async () => {
    await bed.startCluster({ workers: 2 })
    await allowTestPod(bed)
    await bed.startWorker()
    const [before, { type, save }] = [await found(bed), await stockShell(bed)]
    await cordon(bed, 'w-1')
    await save({ ...drainSpec(bed, { names: ['w-1'] }), verify: { settle: 0 } })
    const workflow = (words: string) => type(`temporal workflow ${words} --workflow-id uncordon`)
    const input = `--type uncordonNodes --task-queue ${bed.taskQueue} --input "$(cat rollout.json)"`

    await workflow(`start ${input}`)
    const isWaiting = async () => /a reboot may still begin/.test(await workflow('query --name progress'))
    await waitUntil(isWaiting, { for: 'the reason of the wait', everyMs: 1_000 })
    await workflow('signal --name cancel')

    expect(await workflow('result').catch(String)).toMatch(/FAILED[\s\S]*was cancelled/)
    expect(await cordonedNodes(bed)).toEqual(['w-1'])
    expect(await workflow(`execute ${input} --input '{"rebootWait": 0}'`)).toMatch(/"isDone":\s*true/)
    await expectAsFound(bed, before)
  })

  it("Temporal's own cancellation returns the node", async () => {
    const { spec, untilBlocked } = await startBlockedCluster()
    const before = await found(bed)
    const drain = await bed.start(spec)
    await untilBlocked()
    expect(await drain.query(progressQuery)).toMatchObject({ phase: 'rolling' })

    await drain.cancel()

    expect(await bed.endOf(drain)).toMatchObject({ kind: 'canceled' })
    await expectAsFound(bed, before)
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('releaseCluster returns the node of a terminated drain', async () => {
    const { spec, untilBlocked } = await startBlockedCluster()
    const before = await found(bed)
    const drain = await bed.start(spec)
    await untilBlocked()
    await drain.terminate()

    const release = await bed.startType('releaseCluster', spec, undefined, bed.skipping)

    expect(await release.result()).toMatchObject({ givenBack: ['w-1'] })
    await expectAsFound(bed, before)
    expect(await bed.leaseHolder()).toBeNull()
  })
})

import { expect, it } from 'vitest'
import { nodeEvents } from '../../support/rollout/batch-nodes.ts'
import { addBudget, PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { onlyW1OutOfDate } from '../../support/rollout/drain-story.ts'
import { allowForce } from '../../support/rollout/start-first-role.ts'

describeRollout('warnings about pods on a drained node', {}, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  it('CKS-16 the result and a node event name a pod that was deleted despite its disruption budget', async () => {
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await allowForce(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addBudget(bed.kube.api, 'held', 1)
    const [pod] = await podsOf(bed.kube.api, 'held')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const limits = { drainOlderThan: '1s', lastForcedOlderThan: '1s', podOlderThan: '1s' }
    const end = await bed.roll({ ...TO_LARGE, drain: { timeout: '20s', onBlocked: 'force', force: limits } })

    const warning = expect.stringMatching(
      `^pod default/${pod?.metadata.name} on w-1 was deleted although it was protected by budget default/held \\(needs 1 healthy, has 1\\): `,
    )
    expect(end).toMatchObject({
      kind: 'completed',
      // The first warning comes from the plan, and the second one from the drain.
      result: {
        done: { names: ['w-1'] },
        warnings: [expect.stringContaining('never allows an eviction'), warning],
      },
    })
    expect(await warningsOn('w-1')).toEqual([['DeletedPastBudget', warning]])
    await bed.kube.audit.settled()
    const deletions = await bed.kube.audit.since(position, { user: 'noderoll', verb: 'delete' })
    const inEarnest = deletions.filter(({ requestBody }) => requestBody?.dryRun === undefined)
    expect(inEarnest.map(({ name, requestBody }) => [name, requestBody?.preconditions?.uid])).toEqual([
      [pod?.metadata.name, pod?.metadata.uid],
    ])
  })

  it('B02 the result and a node event name a pod whose termination noderoll did not wait for', async () => {
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'sticky', { on: 'w-1', finalizers: ['example.com/hold'] })
    const [pod] = await podsOf(bed.kube.api, 'sticky')
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, drain: { timeout: '20s', skipWaitForDelete: '1s' } })

    const warning = `noderoll did not wait for pod default/${pod?.metadata.name} on w-1 to terminate: terminating for longer than drain.skipWaitForDelete`
    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-1'] }, warnings: [warning] },
    })
    expect(await warningsOn('w-1')).toEqual([['NotWaitedFor', warning]])
    expect(await bed.kube.api.ok('GET', `${PODS}/${pod?.metadata.name}`)).toMatchObject({
      metadata: { uid: pod?.metadata.uid, finalizers: ['example.com/hold'] },
    })
  })

  async function warningsOn(node: string): Promise<[string, string][]> {
    const warnings = (await nodeEvents(bed, node)).filter(({ type }) => type === 'Warning')
    return warnings.map(({ reason, message }) => [reason, message])
  }
})

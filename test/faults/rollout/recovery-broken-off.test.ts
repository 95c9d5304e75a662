import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { isCordoned, markAsLeft, stopMachine } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a recovery batch that fails before its first machine starts', {}, (bed) => {
  const NODES = '/api/v1/nodes'

  /** Replaces a Node with a new Node that has the same name but belongs to another machine. */
  async function replaceNode(name: string): Promise<void> {
    await bed.kube.api.ok('DELETE', `${NODES}/${name}`)
    await bed.kube.api.ok('POST', NODES, {
      metadata: { name },
      spec: { providerID: 'simulated://prod/of-somebody' },
    })
  }

  it.each<[string, () => Promise<unknown>, RegExp]>([
    ['was deleted', () => bed.kube.api.ok('DELETE', `${NODES}/w-2`), /node w-2 no longer exists/],
    ['belongs to another machine', () => replaceNode('w-2'), /node w-2 runs on simulated:\/\/prod\/of-somebody now/],
  ])(
    'K1 leaves the node of an earlier rollout cordoned and marked if another Node of the batch %s',
    async (_what, meanwhile, says) => {
      await bed.startCluster({ workers: 3 })
      await markAsLeft(bed, 'w-1')
      await stopMachine(bed, 'w-1')
      await stopMachine(bed, 'w-2')
      bed.cluster.kubelets.script('w-2', { doesNotRegister: true })
      const bootId = (await bed.node('w-1')).status.nodeInfo.bootID
      const unsubscribe = bed.cluster.cloud.onRequest({ call: 'get', machine: 'w-2' }, async () => {
        unsubscribe()
        await meanwhile()
      })
      await bed.startWorker()

      const end = await bed.roll({ pools: { worker: {} } })

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'NodeChanged',
        message: expect.stringMatching(says),
        result: {
          failed: [{ step: 'cordon', outcome: expect.stringContaining('noderoll could not restore every node') }],
          state: 'Alert',
        },
      })
      expect(end).toMatchObject({
        result: { leftCordoned: [{ name: 'w-1', why: 'its machine is stopped' }] },
      })
      expect(bed.acts(false)).toEqual([])
      const node = await bed.node('w-1')
      expect(isCordoned(node)).toBe(true)
      expect(node.metadata.annotations?.[MARK_KEYS.bootId]).toBe(bootId)
      expect([...marksOf(node)].sort()).toEqual([MARK_KEYS.attempt, MARK_KEYS.bootId].sort())
      expect(bed.cluster.cloud.machine('w-1').power).toBe('stopped')
    },
  )
})

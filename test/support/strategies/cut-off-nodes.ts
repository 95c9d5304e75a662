import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../open-change/ends.ts'
import { isCordoned } from '../rollout/batch-nodes.ts'
import { describeRollout } from '../rollout/describe-rollout.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { allowTestPod } from '../rollout/test-pod-role.ts'
import { startOldPool, type Way } from './strategy-bed.ts'

export const WITH_TEST_POD = { verify: { testPod: {}, settle: 0 } }

export const testPodsOf = (bed: RolloutBed) => bed.kube.api.list('/api/v1/pods?labelSelector=noderoll.io/test-pod')
export const cordonedOf = async (bed: RolloutBed) =>
  (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)

/** The first node that the rollout verifies has lost its way to the API's Service. */
export function cutOffFirstNode(bed: RolloutBed) {
  const bad = { name: '', repair: () => bed.cluster.kubelets.script(bad.name, { brokenPaths: [] }) }
  bed.beforeStep = async (step, { node }) => {
    if (step === 'revertServices') bad.repair()
    if (step !== 'verifyHealth' || bad.name !== '') return
    bad.name = node?.node ?? ''
    bed.cluster.kubelets.script(bad.name, { brokenPaths: ['api'] })
  }
  return bad
}

export function describeCutOffNodes(way: Way): void {
  describeRollout(`the test pod with ${way}`, { keepsWorker: true }, (bed) => {
    it('CKS-18 stops at a node that is cut off, until it is repaired', async () => {
      const pool = await startOldPool(bed, way, 2)
      await allowTestPod(bed)
      const bad = cutOffFirstNode(bed)
      bed.expiresAt = /^verifyHealth.*cannot reach/
      await bed.startWorker()
      const roll = async () => bed.endOf(await bed.start(pool.spec(1, WITH_TEST_POD)))

      // The old files of a host return, and with them its node.
      for (const _attempt of way === 'services' ? [1] : [1, 2]) {
        expect(sayEnd(await roll())).toMatch(/^VerifyFailed.*cannot reach the API's Service/s)
        expect(await pool.takenDown()).toHaveLength(way === 'replace' ? 0 : 1)
        expect(await cordonedOf(bed)).toEqual(way === 'services' ? [] : [bad.name])
      }
      bad.repair()
      const end = await roll()

      expect([outcomeOf(end), await cordonedOf(bed), await testPodsOf(bed)], sayEnd(end)).toEqual(['done', [], []])
      expect(end).toMatchObject({ result: { testPod: { tested: 2, untested: 0 } } })
    })
  })
}

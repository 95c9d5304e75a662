import { expect, it } from 'vitest'
import { isCordoned, patchNode, untilReadiness } from '../rollout/batch-nodes.ts'
import { PODS } from '../rollout/batch-pods.ts'
import { describeRollout } from '../rollout/describe-rollout.ts'
import { marksOf, type RolloutBed } from '../rollout/rollout-bed.ts'
import { variants } from '../run/variants.ts'
import { startOldPool, type Way } from './strategy-bed.ts'

interface BadNode {
  readonly that: string
  readonly reason: string
  readonly settle?: string
  readonly only?: Way
  /** Breaks the node, or repairs it. */
  set(bed: RolloutBed, node: string, isBad: boolean): Promise<unknown>
}

const TAINT = { key: 'node.cilium.io/agent-not-ready', effect: 'NoSchedule' }

const BAD_NODES: readonly BadNode[] = [
  {
    that: 'is not Ready',
    reason: 'is not ready',
    set: (bed, node, neverReady) => {
      bed.cluster.kubelets.script(node, { neverReady })
      return untilReadiness(bed, node, !neverReady)
    },
  },
  {
    that: 'has a new taint',
    reason: TAINT.key,
    set: (bed, node, isBad) => patchNode(bed, node, { spec: { taints: isBad ? [TAINT] : [] } }),
  },
  {
    that: 'cannot start a critical pod',
    reason: 'pod default/csi is not ready',
    set: async (bed, nodeName, cannotStartPods) => {
      bed.cluster.kubelets.script(nodeName, { cannotStartPods })
      if (!cannotStartPods) return bed.kube.api.ok('DELETE', `${PODS}/csi`, { gracePeriodSeconds: 0 })
      const spec = { nodeName, priorityClassName: 'system-node-critical', containers: [{ name: 'csi', image: 'csi' }] }
      return bed.kube.api.ok('POST', PODS, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'csi' }, spec })
    },
  },
  {
    that: 'has no container runtime',
    reason: 'cannot reach the container runtime',
    set: (bed, node, isBad) => {
      // The simulated kubelet would write its own version again.
      bed.cluster.kubelets.script(node, { cannotReachApiServer: isBad })
      const nodeInfo = { containerRuntimeVersion: `containerd://${isBad ? 'Unknown' : '1.7.24'}` }
      return bed.kube.api.ok('PATCH', `/api/v1/nodes/${node}/status`, { status: { nodeInfo } })
    },
  },
  {
    that: 'fails during verify.settle',
    reason: 'is not ready',
    settle: '6s',
    set: async ({ cluster }, node, neverReady) =>
      setTimeout(() => cluster.kubelets.script(node, { neverReady }), neverReady ? 1_000 : 0),
  },
  {
    that: 'looks Ready, but has a silent kubelet',
    reason: 'the kubelet has not reported',
    // A kubelet that reports a new boot id is not silent.
    only: 'services',
    set: async (bed, node, cannotReachApiServer) => bed.cluster.kubelets.script(node, { cannotReachApiServer }),
  },
]

/** The same bad nodes for every strategy. Only the way back differs. */
export function describeBadNodes(way: Way): void {
  describeRollout(`a change with ${way}`, { keepsWorker: true }, (bed) => {
    const rows = BAD_NODES.filter(({ only = way }) => only === way)
    it.each([...rows.slice(0, 1), ...variants(...rows.slice(1))])(
      'CKS-18, K2 stops at the first node that $that',
      async ({ set, reason, settle = 0 }) => {
        const pool = await startOldPool(bed, way, 2)
        let bad = ''
        bed.beforeStep = async (step, { node }) => {
          if (step === 'revertServices') {
            bed.expiresAt = null
            await set(bed, bad, false)
          }
          if (step !== 'verifyHealth' || bad !== '') return
          bad = node?.node ?? ''
          await untilReadiness(bed, bad, true)
          await set(bed, bad, true)
          bed.expiresAt = new RegExp(`^verifyHealth.*${reason}`)
        }
        await bed.startWorker()

        // Without surge, the limit allows two deletions, but the second must wait for the first new node.
        const atOnce = way === 'replace without surge' ? 2 : 1
        const verify = { timeout: '30s', settle }
        const end = await bed.endOf(await bed.start(pool.spec(atOnce, { verify })))

        expect(end).toMatchObject({ kind: 'failed', type: 'VerifyFailed', message: expect.stringContaining(reason) })
        expect(await pool.takenDown()).toHaveLength(way === 'replace' ? 0 : 1)
        const cordoned = (await bed.nodes()).filter(isCordoned)
        // The old files of a host return, and with them its node.
        const left = way === 'services' ? [] : [bad]
        expect([cordoned.map(({ metadata }) => metadata.name), await pool.upToDate()]).toEqual([left, left])
        for (const node of cordoned) expect(marksOf(node)).toContain('noderoll.io/failure')
      },
    )
  })
}

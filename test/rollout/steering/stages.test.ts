import { setTimeout } from 'node:timers/promises'
import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isCordoned, isReady, patchNode } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth, setReady, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf } from '../../support/steering/holds.ts'
import { waitUntil } from '../../support/wait.ts'

const HOUR_MS = 3_600_000
const worker = { offering: 'large', maxUnavailable: 3 }
const CANARY = { pools: { worker }, stages: [{ nodes: 1, soak: '1h' }], checkInterval: '20m' }

useTimeSkipping()

describeRollout('a rollout in stages', { keepsWorker: true }, (bed) => {
  const start = (changes: Partial<RolloutRequest>) =>
    bed.startType('clusterRollout', bed.spec(changes), undefined, bed.skipping)
  const stops = () => bed.acts().filter((act) => act.startsWith('stop'))
  const failure = (type: string, message: RegExp) => ({ kind: 'failed', type, message: expect.stringMatching(message) })

  async function startCluster(workers: number): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
  }

  async function breakCanary(): Promise<void> {
    bed.cluster.kubelets.script('w-1', { neverReady: true })
    bed.cluster.kubelets.reboot('w-1')
    await waitUntil(async () => !isReady(await bed.node('w-1')), { for: 'w-1 to fail' })
  }

  it('changes one node, a share and the rest, and soaks after each with all nodes in service', async () => {
    await startCluster(4)
    const seen = new Set<string>()
    bed.beforeStep = async (name) => {
      if (name === 'checkSoak')
        seen.add(`${stops().length} changed, ${(await bed.nodes()).filter(isCordoned).length} out`)
    }
    const stages = [{ nodes: 1, soak: '1h' }, { nodes: '30%', soak: '2h' }, { soak: '1h' }]

    const handle = await start({
      pools: { worker: { ...worker, stages } },
      stages: [{ approval: true }],
      checkInterval: '1h',
    })
    const end = await bed.endOf(handle)

    const { timesOf } = await timelineOf(bed.client, handle)
    const times = [...timesOf('stopMachine'), ...timesOf('release')]
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 4 } } })
    expect(JSON.stringify(end)).toContain('no workload ran on the changed nodes during the soak of stage 1')
    expect([...seen]).toEqual(['1 changed, 0 out', '3 changed, 0 out', '4 changed, 0 out'])
    expect(times.map((ms) => Math.floor((ms - Math.min(...times)) / HOUR_MS))).toEqual([0, 1, 1, 3, 4])
    expect(await handle.query('plan')).toMatchObject({ expectedSeconds: 4 * 3600 + 3 * 300 })
  })

  it('begins no further pool if a node fails in the last soak of its pool', async () => {
    await startCluster(2)
    const poolOf = async (name: string) => {
      const labels = { pool: name }
      await patchNode(bed, name, { metadata: { labels } })
      return { ...worker, type: 'worker' as const, select: { labels } }
    }
    const pools = { first: await poolOf('w-1'), second: await poolOf('w-2') }
    beforeNth(bed, 'checkSoak', 2, breakCanary)

    const end = await bed.endOf(await start({ ...CANARY, pools, stages: [{ nodes: 5, soak: '1h' }] }))

    expect(end).toMatchObject(failure('SoakFailed', /stage 1 of pool first failed in its soak: node w-1 /))
    expect([stops(), await bed.leaseHolder()]).toEqual([['stop w-1'], null])
  })

  it('stops at the canary if a new workload fails only there', async () => {
    const { api } = bed.kube
    await startCluster(2)
    beforeNth(bed, 'checkSoak', 2, async () => {
      // A pod's times have whole seconds, so one that fails at once would count as old damage.
      await setTimeout(3_000)
      await runWorkload(api, 'Deployment', 'web', { on: {}, replicas: 2, apart: true })
      await untilReadyReplicas(api, 'web', 2)
      await setReady(api, 'web', false, 'w-1')
      await untilReadyReplicas(api, 'web', 1)
    })

    // No time is skipped while the watch runs.
    const end = await bed.endOf(await start({ ...CANARY, checkInterval: '2s', workloads: { timeout: '8s' } }))

    expect(end).toMatchObject(failure('SoakFailed', /Deployment default\/web has 1 of 2 pods Ready: pod \S+ on w-1 /))
    expect(stops()).toEqual(['stop w-1'])
  })

  it('starts a stopped machine without an approval, and fails when the approval times out', async () => {
    await startCluster(2)
    bed.cluster.cloud.crash('w-2')

    const end = await bed.endOf(await start({ pools: { worker }, stages: [{ approval: true, approvalTimeout: '2d' }] }))

    expect(end).toMatchObject(failure('ApprovalTimedOut', /stage 1 of pool worker was not approved by /))
    expect([stops(), bed.cluster.cloud.machine('w-2').power, await bed.leaseHolder()]).toEqual([[], 'running', null])
  })
})

import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, place, readyAfter } from '../../support/rollout/placed-pods.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { addOperatorPod, controller } from '../../support/rollout/tied-pods.ts'
import { serving, setReady, untilEstablished, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { variants } from '../../support/run/variants.ts'
import { waitUntil } from '../../support/wait.ts'

const BOTH = ['w-1', 'w-2']

describeRollout('two drains that share a workload without a budget', { keepsWorker: true }, (bed) => {
  async function start(): Promise<void> {
    const { cloud } = await bed.startCluster({ workers: 3 })
    cloud.machine('w-3').offering = 'large'
    await bed.startWorker()
  }

  /** `arrive` gives both nodes a Ready pod between their choice and their cordon. */
  async function fewestInRollout(arrive: () => Promise<unknown>, secondLateMs = 0): Promise<number | undefined> {
    let fewest: (() => number) | undefined
    bed.beforeStep = async (step, { node }) => {
      if (step === 'drainNode' && node?.node === 'w-2') await sleep(secondLateMs)
      if (step !== 'preflightBatch' || fewest) return
      await arrive()
      fewest = await fewestAvailable(bed, 'web')
    }

    const end = await bed.roll({
      pools: { worker: { offering: 'large', maxUnavailable: 2 } },
      drain: { timeout: '40s' },
    })

    expect([outcomeOf(end), (await bed.nodes()).flatMap(marksOf)], sayEnd(end)).toEqual(['done', []])
    return fewest?.()
  }

  it('keep one of two replicas that arrive after the choice', async () => {
    await start()

    expect(await fewestInRollout(() => place(bed, 'web', { on: BOTH, startMs: 1_500 }))).toBe(1)
  })

  it.each([0, ...variants(1_000)])(
    'keep one if the other was broken at the choice, and begin %i ms apart',
    async (ms) => {
      const { api } = bed.kube
      await start()
      await place(bed, 'web', { on: BOTH })
      await untilEstablished(api, 'web')
      await setReady(api, 'web', false, 'w-2')
      await untilReadyReplicas(api, 'web', 1)

      const heal = async () => {
        await setReady(api, 'web', true)
        await untilReadyReplicas(api, 'web', 2)
        readyAfter(bed, 'web', 3_000)
      }

      expect(await fewestInRollout(heal, ms)).toBe(1)
    },
  )

  it('keep one while an operator is slow to create the next pod', async () => {
    const { api } = bed.kube
    const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'web' }
    const add = (name: string, nodeName: string) =>
      addOperatorPod(bed, { app: 'web', name: `web-${name}`, owner, spec: { nodeName } })
    await start()
    for (const node of BOTH) await add(node, node)
    await waitUntil(async () => (await serving(api, 'web')).length === 2, { for: 'the members' })
    const stop = controller(async () => {
      if ((await podsOf(api, 'web')).length === 2) return
      await sleep(5_000)
      for (const node of BOTH) await add(node, 'w-3')
    })

    expect(await fewestInRollout(async () => undefined).finally(stop)).toBe(1)
  })
})

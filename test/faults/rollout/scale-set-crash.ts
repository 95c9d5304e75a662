import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { rollWithKills } from './roll-with-kills.ts'

const STEPS = ['chooseNodes', 'addMachine', 'cordonNodes', 'drainNode', 'removeMachine', 'release']
const LIMITS = { machineTimeout: '120s', batchTimeout: '300s' }

interface Replaced {
  readonly how: string
  readonly pool: object
  /** The highest capacity that noderoll may set. */
  readonly most: number
}

/** Defines the test of one variant. Each variant takes minutes, so each has its own file, which runs in parallel. */
export function describeCrashes({ how, pool, most }: Replaced): void {
  describeRollout(`a replacement of scale set instances ${how} during crashes`, {}, (bed) => {
    const azure = new ScaleSetBed(bed)

    async function expectReplaced(): Promise<void> {
      expect(azure.machines().map((id) => Number(id.split('/')[1]))).toEqual([5, 6, 7, 8, 9])
      expect(azure.capacity()).toBe(5)
      expect(azure.protectedMachines()).toEqual([])
      expect(Math.max(...(azure.capacitiesSet() as number[]))).toBe(most)
      expect(azure.deletions().map(({ machine, wasCordoned }) => [machine, wasCordoned])).toEqual(
        [0, 1, 2, 3, 4].map((id) => [`workers/${id}`, true]),
      )
      for (const node of await bed.nodes())
        expect([marksOf(node), isCordoned(node), isReady(node)]).toEqual([[], false, true])
      expect((await bed.record())?.groups).toBeUndefined()
      expect(await bed.leaseHolder()).toBeNull()
    }

    it('B23, CKS-24 replaces each instance once, although workers are killed in each step', {
      timeout: 600_000,
    }, async () => {
      // A deletion takes longer than the start of a worker, so the next worker finds it in progress.
      await azure.startScaleSets({ workers: { capacity: 5 } }, { delays: { createMs: 300, deleteMs: 4_000 } })
      useNewImage(azure)
      const points = STEPS.flatMap((activity) => [
        { activity, phase: 'in' as const, afterMs: 80 },
        { activity, phase: 'after' as const, afterMs: 0 },
      ])

      const fired = await rollWithKills(bed, azure.spec({ pools: { worker: pool }, ...LIMITS }), points)

      expect(fired).toEqual(points)
      await expectReplaced()
    })
  })
}

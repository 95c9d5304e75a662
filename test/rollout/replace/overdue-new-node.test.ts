import { expect, it } from 'vitest'
import { progressQuery } from '../../../src/api/messages.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const OLD_MACHINES = 8
const WAITED = { keptSome: true, result: { outcome: 'done', deleted: { count: OLD_MACHINES } } }
const SPEC = {
  pools: { worker: { maxSurge: 2, maxUnavailable: 0 } },
  machineTimeout: '2m',
  verify: { timeout: '2m', settle: 0 },
}

describeRollout('a replacement whose new node is overdue', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  async function start(capacities: Record<string, number>): Promise<void> {
    const sets = Object.entries(capacities).map(([name, capacity]) => [name, { capacity, node: { cluster: CLUSTER } }])
    await azure.startScaleSets(Object.fromEntries(sets))
    for (const name of Object.keys(capacities)) useNewImage(azure, name)
    await bed.startWorker()
  }

  /** Repairs the node once the progress names it, or once nearly all old machines are gone. */
  async function rollAndRepair(name: string, repair: () => unknown): Promise<object> {
    const handle = await bed.start(azure.spec(SPEC))
    const hasNamedIt = async (): Promise<boolean> =>
      (await handle.query(progressQuery)).notes.some((note) => note.includes(`the verification for ${name}`))
    await waitUntil(async () => (await hasNamedIt()) || azure.deletions().length === OLD_MACHINES - 1, {
      for: 'a wait',
    })
    const keptSome = azure.deletions().length < OLD_MACHINES - 1
    await repair()
    return { keptSome, ...(await bed.endOf(handle)) }
  }

  it('keeps the machines of another scale set until that node passes its checks', async () => {
    await start({ blue: 1, green: OLD_MACHINES - 1 })
    const blue = azure.arm.scaleSets.get('blue')
    Object.assign(blue, { node: { ...blue.node, taints: [{ key: 'example.com/bad', effect: 'NoSchedule' }] } })

    const end = await rollAndRepair('blue000000', () => patchNode(bed, 'blue000001', { spec: { taints: [] } }))

    expect(end).toMatchObject(WAITED)
  })

  it('keeps the machines of its scale set until that node is Ready, although later new nodes are', async () => {
    await start({ workers: OLD_MACHINES })
    const script = (neverReady: boolean): void => bed.cluster.kubelets.script('workers000008', { neverReady })
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      if (azure.deletions().length === 0 && azure.machines().includes('workers/8')) script(true)
    })

    expect(await rollAndRepair('workers000008', () => script(false))).toMatchObject(WAITED)
  })
})

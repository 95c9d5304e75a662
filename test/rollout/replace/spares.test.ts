import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { cordon, isCordoned, patchNode } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'

const REPLACE = { pools: { worker: {} } }
const SHORT = { ...REPLACE, verify: { timeout: '2s', settle: 0 } }
const DEBIAN = { publisher: 'Debian', offer: 'debian-13', sku: '13' }
const TAINTS = [{ key: 'example.com/gpu', effect: 'NoSchedule' }] as const
const SPARE = 'workers000001'

describeRollout('the spare of a replaced node', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const newNodesGet = (node: object) => {
    const set = azure.arm.scaleSets.get('workers')
    Object.assign(set, { node: { ...set.node, ...node } })
  }
  async function start(node: object = {}): Promise<void> {
    await azure.startScaleSets({ workers: { capacity: 1, node: { cluster: CLUSTER, ...node } } })
    useNewImage(azure)
    await bed.startWorker()
  }
  const withOldNode = async (end: object) => ({
    ...end,
    oldest: azure.machines()[0],
    isCordoned: isCordoned(await bed.node('workers000000')),
  })
  const keptBecause = (reason: string) => ({
    kind: 'failed',
    message: expect.stringContaining(reason),
    oldest: 'workers/0',
    isCordoned: false,
  })

  it('CKS-18 may have the taints of the old nodes', async () => {
    await start({ taints: TAINTS })

    expect(await azure.roll(REPLACE)).toMatchObject({ result: { outcome: 'done' } })
    expect(azure.machines()).toEqual(['workers/1'])
  })

  it('CKS-18 must run the critical DaemonSets of the old nodes', async () => {
    await start({ labels: { storage: 'yes' } })
    await runWorkload(bed.kube.api, 'DaemonSet', 'csi', {
      on: { storage: 'yes' },
      priorityClass: 'system-node-critical',
    })
    newNodesGet({ labels: {} })

    expect(await withOldNode(await azure.roll(SHORT))).toMatchObject(
      keptBecause('DaemonSet default/csi runs on the old nodes'),
    )
  })

  it('CKS-18 must accept pods', async () => {
    await start()
    bed.beforeStep = async (step) => (step === 'findSpares' ? cordon(bed, SPARE) : undefined)

    expect(await withOldNode(await azure.roll(SHORT))).toMatchObject(keptBecause('the new node is cordoned'))
  })

  it.each([1, 0])(
    'CKS-18 is verified even if its machine restarts after it has joined, with maxSurge %i',
    async (maxSurge) => {
      await start()
      newNodesGet({ taints: TAINTS })
      let isRestarting = false
      bed.beforeStep = async (step) => {
        if (step !== 'findSpares' && !isRestarting) return
        isRestarting = step === 'findSpares'
        azure.arm.vm('workers_1').power = isRestarting ? 'starting' : 'running'
      }

      const end = await azure.roll({ ...SHORT, pools: { worker: { maxSurge, maxUnavailable: 1 - maxSurge } } })

      expect(end).toMatchObject({ type: 'VerifyFailed', message: expect.stringContaining('example.com/gpu') })
      expect(azure.machines().includes('workers/0')).toBe(maxSurge === 1)
    },
  )

  it('VMSS-03 must still exist right before the deletion', async () => {
    await start()
    bed.beforeStep = async (step) => {
      if (step === 'removeMachine') azure.arm.scaleSets.deleteInstances('workers', [1])
    }

    expect(await withOldNode(await azure.roll(REPLACE))).toMatchObject(
      keptBecause(`another client deleted its spare ${SPARE}`),
    )
  })

  it('VMSS-03 must still be healthy right before the deletion', async () => {
    await start()
    bed.beforeStep = async (step) =>
      step === 'removeMachine' ? patchNode(bed, SPARE, { spec: { taints: TAINTS } }) : undefined

    expect(await withOldNode(await azure.roll({ ...REPLACE, machineTimeout: '5s' }))).toMatchObject(
      keptBecause('no longer passes the checks'),
    )
  })

  it('CKS-22 is replaced first after it has failed and the model was corrected', async () => {
    await start()
    newNodesGet({ taints: TAINTS })
    expect(await withOldNode(await azure.roll(SHORT))).toMatchObject(keptBecause('example.com/gpu'))
    newNodesGet({ taints: [] })
    azure.arm.scaleSets.change('workers', { image: { ...DEBIAN, version: '13.2.0' } })

    expect(await azure.roll(REPLACE)).toMatchObject({ result: { outcome: 'done', state: 'Running' } })
    expect([azure.deletions().map(({ machine }) => machine), azure.capacity()]).toEqual([['workers/1', 'workers/0'], 1])
  })

  it('CKS-22 ends the rollout if another client has restored the old model', async () => {
    await start()
    bed.beforeStep = async (step) => {
      if (step === 'addMachine') azure.arm.scaleSets.change('workers', { image: { ...DEBIAN, version: '13.0.1' } })
    }

    const end = await azure.roll({ pools: { worker: { imageVersion: '13.1.0' } } })

    expect(await withOldNode(end)).toMatchObject(keptBecause('another client changed the model'))
  })
})

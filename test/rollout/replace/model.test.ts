import { expect, it } from 'vitest'
import { sentencesOf } from '../../../src/core/findings/lists.ts'
import { D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'

describeRollout('the model of a scale set', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('VMSS-07 is not written if Azure would apply it, even if no instance differs', async () => {
    const image = { publisher: 'Debian', offer: 'debian-13', sku: '13', version: 'latest' }
    await azure.startScaleSets({ workers: { capacity: 1, upgradePolicy: 'Automatic', image } })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { imageVersion: '13.0.1' } } })

    expect(end).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('policy Automatic') })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-01 is not written with the version latest, and only twice if the writes have no effect', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    azure.arm.faults.add({ call: 'updateScaleSet', count: null, effect: { kind: 'noEffect' } })
    await bed.startWorker()

    const latest = await azure.roll({ pools: { worker: { imageVersion: 'latest' } } })
    const ignored = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(latest).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('the exact version') })
    expect(ignored).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('did not change') })
    expect(azure.acts(false)).toHaveLength(2)
  })

  it('VMSS-01 is not written with a version that does not exist', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await bed.startWorker()
    const pools = { worker: { imageVersion: '13.0.99' } }

    expect((await planOf(bed, azure.spec({ pools }))).refusals.join()).toContain('has no version 13.0.99')
    expect(await azure.roll({ pools })).toMatchObject({ type: 'SettingsRefused' })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-01 gets a version that the role may not read, and the plan names the missing check', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    const error = { code: 'AuthorizationFailed', message: 'The client does not have authorization.' }
    azure.arm.faults.add({ call: 'getMarketplaceImage', count: null, effect: { kind: 'answer', status: 403, error } })
    await bed.startWorker()
    const pools = { worker: { imageVersion: '13.0.2' } }

    expect(sentencesOf(await planOf(bed, azure.spec({ pools })), 'attention').join()).toContain(
      'allow Microsoft.Compute/locations/publishers/artifacttypes/offers/skus/versions/read on the subscription',
    )
    const mistyped = await azure.roll({ pools: { worker: { imageVersion: '13.0.99' } } })
    expect(mistyped).toMatchObject({ kind: 'failed', message: expect.stringContaining('PlatformImageNotFound') })
    expect(await azure.roll({ pools })).toMatchObject({ result: { outcome: 'done', done: { count: 1 } } })
  })

  it('VMSS-08 is named after a failed deletion, together with the reason and a scale set without instances', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 }, burst: { capacity: 0 } })
    const error = { code: 'InternalExecutionError', message: 'An internal error occurred.' }
    azure.arm.faults.add({ call: 'deleteInstances', count: null, effect: { kind: 'operationFails', error } })
    await bed.startWorker()

    const end = JSON.stringify(await azure.roll({ pools: { worker: { imageVersion: '13.1.0' } } }))

    expect(end).toContain('still exists: InternalExecutionError')
    expect(end).toContain('scale set workers keeps its new model (image 13.0.1 → 13.1.0)')
    expect(end).toContain('scale set burst has no instances')
  })

  it('CKS-06 does not hide old instances in the result if another client restores it', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    const set = azure.arm.scaleSets.get('workers')
    const { size } = set
    bed.beforeStep = async (step) => {
      if (step === 'addMachine') set.size = size
    }
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(JSON.stringify(end)).toContain('"outOfDate":2')
    expect(azure.deletions()).toEqual([])
  })

  it.each(['Uniform', 'Flexible'] as const)(
    'VMSS-01, VMSS-03 brings new bootstrap data to each old instance once: %s',
    async (orchestrationMode) => {
      await azure.startScaleSets({ workers: { capacity: 2, orchestrationMode, tags: { 'noderoll-bootstrap': 'a' } } })
      azure.arm.scaleSets.change('workers', { tags: { 'noderoll-bootstrap': 'b' } })
      await bed.startWorker()

      const first = await azure.roll({ pools: { worker: {} } })
      azure.arm.scaleSets.change('workers', { tags: { 'noderoll-bootstrap': 'b', team: 'shop' } })
      const second = await azure.roll({ pools: { worker: {} } })

      expect(first).toMatchObject({ result: { done: { count: 2 }, state: 'Running', pools: [{ outOfDate: 0 }] } })
      expect(second).toMatchObject({ result: { done: { count: 0 } } })
      expect(azure.machines()).toEqual(['workers/2', 'workers/3'])
      expect(azure.capacitiesSet()).toEqual([3, 3])
      expect(azure.deletions()).toMatchObject([{ wasCordoned: true }, { wasCordoned: true }])
    },
  )
})

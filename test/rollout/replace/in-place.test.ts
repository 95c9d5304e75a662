import { expect, it } from 'vitest'
import { D4 } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a change of scale set instances in place', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  const specWith = (inPlace: 'update' | 'reimage') => {
    const spec = azure.spec({ pools: { worker: {} } })
    return { ...spec, machines: { ...spec.machines, inPlace } }
  }
  const roll = async (inPlace: 'update' | 'reimage') => bed.endOf(await bed.start(specWith(inPlace)))

  /** Returns the calls that have changed instances, without the reads. */
  const acts = () =>
    azure.arm.log
      .all()
      .filter(({ effective, call }) => effective && call.endsWith('Instances'))
      .map(({ call, vm }) => `${call} ${vm}`)

  async function expectSameInstances(): Promise<void> {
    expect([azure.capacity(), azure.machines()]).toEqual([3, ['workers/0', 'workers/1', 'workers/2']])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(
      [0, 1, 2].map(() => [[], false]),
    )
  }

  it('VMSS-04, VMSS-06 reimages each drained instance, one after the other', async () => {
    await azure.startScaleSets()
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'app', { on: first })
    useNewImage(azure)
    await bed.startWorker()

    const end = await roll('reimage')

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(acts()).toEqual(
      [0, 1, 2].flatMap((id) =>
        ['powerOffInstances', 'upgradeInstances', 'reimageInstances'].map((call) => `${call} workers_${id}`),
      ),
    )
    expect(azure.arm.scaleSets.instances('workers').map(({ instance }) => instance.imageVersion)).toEqual([
      '13.1.0',
      '13.1.0',
      '13.1.0',
    ])
    await expectSameInstances()
  })

  it('VMSS-04 updates only the size, and deallocates each instance for this', async () => {
    await azure.startScaleSets()
    azure.arm.scaleSets.change('workers', { size: D4 })
    await bed.startWorker()

    const end = await roll('update')

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(acts().slice(0, 3)).toEqual(
      ['deallocateInstances', 'upgradeInstances', 'startInstances'].map((call) => `${call} workers_0`),
    )
    expect(azure.arm.scaleSets.instances('workers').map(({ size }) => size)).toEqual([D4, D4, D4])
    await expectSameInstances()
  })

  it('VMSS-04 refuses an update in place if the image differs, and the plan warns about the missing spare capacity', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    await bed.startWorker()

    const end = await roll('update')
    const plan = await (await bed.startType('planRollout', specWith('reimage'))).result()

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toMatchObject({ message: expect.stringContaining('set machines.inPlace to reimage') })
    expect(withSentences(plan)).toMatchObject({
      notes: [expect.stringContaining('there is no spare capacity')],
      nodeCount: 3,
      refusals: [],
    })
    expect(acts()).toEqual([])
  })
})

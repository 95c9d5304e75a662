import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a replacement of machines with volumes', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  /** Creates a volume that works only in these zones, and attaches it to the node. */
  async function attach(name: string, nodeName: string, zones: readonly string[]): Promise<void> {
    const expression = { key: 'topology.disk.csi.azure.com/zone', operator: 'In', values: zones }
    await bed.kube.api.ok('POST', '/api/v1/persistentvolumes', {
      metadata: { name },
      spec: {
        ...{ capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'] },
        csi: { driver: 'disk.csi.azure.com', volumeHandle: name },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [expression] }] } },
      },
    })
    await bed.kube.api.ok('POST', '/apis/storage.k8s.io/v1/volumeattachments', {
      metadata: { name: `csi-${name}` },
      spec: { attacher: 'disk.csi.azure.com', nodeName, source: { persistentVolumeName: name } },
    })
  }

  const zoneOf = async (nodeName: string) =>
    (await bed.nodes()).find(({ metadata }) => metadata.name === nodeName)?.metadata.labels?.[
      'topology.kubernetes.io/zone'
    ] ?? ''

  it('VMSS-12 refuses a scale set with several zones if a volume works only in one of them', async () => {
    await azure.startScaleSets({ workers: { zones: ['1', '2', '3'] } })
    useNewImage(azure)
    const [first = ''] = azure.nodeNames()
    await attach('data', first, [await zoneOf(first)])
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toMatchObject({
      message: expect.stringMatching(/pools\.worker: .*data \(.*-1\).*one scale set and one pool/),
    })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-12 accepts volumes that work in all zones of the scale set, and scale sets with one zone each', async () => {
    await azure.startScaleSets({
      one: { zones: ['1'], capacity: 1 },
      two: { zones: ['1', '2'], capacity: 2 },
      others: { zones: ['2', '3'], capacity: 2 },
    })
    for (const group of ['one', 'two', 'others']) useNewImage(azure, group)
    const [alone = ''] = azure.nodeNames('one')
    const [first = '', second = ''] = azure.nodeNames('two')
    await attach('zonal', alone, [await zoneOf(alone)])
    await attach('regional', first, [await zoneOf(first), await zoneOf(second)])
    await bed.startWorker()

    const plan = await bed.endOf(
      await bed.startType('planRollout', azure.spec({ pools: { worker: { maxUnavailable: 1 } } })),
    )

    expect(plan).toMatchObject({ kind: 'completed', result: { refusals: [], nodeCount: 5 } })
  })
})

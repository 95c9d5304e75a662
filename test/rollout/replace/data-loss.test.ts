import { describe, expect, it, onTestFinished } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { addLocalVolume } from '../../support/rollout/local-volumes.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const NODE = 'workers000000'
const NAMES_VOLUME = expect.stringContaining(`db (claim shop/db) on ${NODE}`)

describeRollout('local volumes on machines whose disks noderoll erases', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const roll = async (spec: RolloutRequest) => bed.endOf(await bed.start(spec))
  const destructions = () => azure.acts().filter((act) => /^(delete|reimage)/.test(act))

  async function start(options: object): Promise<RolloutRequest> {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    await bed.startWorker()
    const spec = azure.spec({ pools: { worker: {} } })
    return { ...spec, machines: { ...spec.machines, ...options } }
  }

  describe.each([
    ['replace', {}],
    ['reimage', { inPlace: 'reimage' }],
  ])('%s', (_, options) => {
    it('plan and rollout refuse, until the spec accepts the loss', async () => {
      const spec = await start(options)
      await addLocalVolume(bed.kube.api, 'db', NODE)

      expect(await bed.endOf(await bed.startType('planRollout', spec))).toMatchObject({
        result: { refusals: [NAMES_VOLUME] },
      })
      expect(await roll(spec)).toMatchObject({ type: 'SettingsRefused', message: NAMES_VOLUME })
      expect([azure.acts(), (await bed.record())?.state]).toEqual([[], undefined])

      const end = await roll({ ...spec, acceptDataLoss: { volumes: ['db'] } })

      expect(end).toMatchObject({ kind: 'completed', result: { warnings: expect.arrayContaining([NAMES_VOLUME]) } })
      expect(destructions()).toHaveLength(1)
    })

    it('K1 keeps a machine that gets a volume during the rollout', async () => {
      const spec = await start(options)
      bed.beforeStep = async (step) => {
        if (step === 'drainNode') await addLocalVolume(bed.kube.api, 'db', NODE)
      }

      expect(await roll(spec)).toMatchObject({ type: 'PreflightFailed', message: NAMES_VOLUME })
      expect([destructions(), marksOf(await bed.node(NODE))]).toEqual([[], []])
    })
  })

  it('refuses to reimage etcd members', async () => {
    await azure.startScaleSets()
    await labelNodes(bed, azure.nodeNames(), { 'node-role.kubernetes.io/control-plane': '' })
    useNewImage(azure)
    await bed.startWorker()
    const spec = azure.spec({ pools: { control: {} } })

    const end = await roll({ ...spec, machines: { ...spec.machines, inPlace: 'reimage' } })

    expect(end).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining(`etcd members: ${NODE}`) })
    expect(azure.acts()).toEqual([])
  })

  it('keeps a surplus instance with a volume, even if it has no Node', async () => {
    const spec = await start({})
    await addLocalVolume(bed.kube.api, 'db', 'workers000001')
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      for (const name of azure.nodeNames().slice(1)) bed.cluster.kubelets.script(name, { doesNotRegister: true })
    })

    bed.expiresAt = /has not joined the cluster/
    const end = await roll(spec)

    expect([end.kind, azure.machines()]).toEqual(['failed', ['workers/0', 'workers/1']])
  })

  it('refuses if noderoll may not list the volumes', async () => {
    const spec = await start({})
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterroles/noderoll'
    const { rules } = await bed.kube.api.ok<{ rules: { resources?: string[] }[] }>('GET', path)
    await bed.kube.api.ok('PATCH', path, {
      rules: rules.filter(({ resources }) => !resources?.includes('persistentvolumes')),
    })
    onTestFinished(() => grantNoderoll(bed.kube))

    expect(await roll(spec)).toMatchObject({
      type: 'SettingsRefused',
      message: expect.stringContaining('Allow noderoll to list persistentvolumes'),
    })
    expect(azure.acts()).toEqual([])
  })
})

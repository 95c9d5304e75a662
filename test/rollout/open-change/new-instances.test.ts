import { expect, it } from 'vitest'
import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, rollSkipping, sayEnd } from '../../support/open-change/ends.ts'
import { isReady, patchNode, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'

const worker = { maxSurge: 0, maxUnavailable: 1 }
const IMPATIENT = { verify: { timeout: '2s', settle: 0 }, machineTimeout: '10s' }

const named = (name: string) => (machine: SimulatedMachine) => machine.name === name

useTimeSkipping()

describeRollout('a new instance that is not verified', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  async function startOldSets(...names: string[]): Promise<void> {
    const sets = names.map((set) => [set, { capacity: 1, node: { cluster: CLUSTER, labels: { set } } }])
    await azure.startScaleSets(Object.fromEntries(sets))
    for (const name of names) useNewImage(azure, name)
    await bed.startWorker()
  }

  it.each([
    ['an undo', { imageVersion: '13.2.0' }, { undo: true }, '13.0.1'],
    ['a corrected image', { imageVersion: '13.3.0' }, {}, '13.3.0'],
  ])('is removed by %s if it never joins the cluster', async (_, settings, job, image) => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    makeChangeBad(bed, named('workers000002'), { doesNotRegister: true })
    const first = await azure.roll({ pools: { worker: { ...worker, imageVersion: '13.2.0' } }, ...IMPATIENT })

    const end = await azure.roll({ pools: { worker: { ...worker, ...settings } }, ...job })

    expect([outcomeOf(first), sayEnd(end)]).toEqual(['VerifyFailed', expect.stringMatching(/^done/)])
    expect(azure.arm.scaleSets.instances('workers').map(({ instance }) => instance.imageVersion)).toEqual([
      image,
      image,
    ])
    expect((await bed.nodes()).filter(isReady)).toHaveLength(2)
  })

  it.each([
    ['an undo', { imageVersion: '13.2.0' }, { undo: true }, '13.0.1'],
    ['a corrected image', { imageVersion: '13.3.0' }, {}, '13.3.0'],
  ])('is replaced by %s, together with an earlier new one that has broken since', async (_, settings, job, image) => {
    const images = () => azure.arm.scaleSets.instances('workers').map(({ instance }) => instance.imageVersion)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await runWorkload(bed.kube.api, 'DaemonSet', 'agent', { on: {}, replicas: 2 })
    await bed.startWorker()
    beforeNth(bed, 'addMachine', 2, async () => {
      makeChangeBad(bed, ({ name }) => ['workers000002', 'workers000003'].includes(name), { failingApps: ['agent'] })
    })
    const first = await azure.roll({ pools: { worker: { imageVersion: '13.2.0' } }, ...IMPATIENT })
    expect([outcomeOf(first), images()]).toEqual(['VerifyFailed', ['13.0.1', '13.2.0', '13.2.0']])

    const end = await azure.roll({ pools: { worker: settings }, verify: { timeout: '30s', settle: 0 }, ...job })

    expect([sayEnd(end), images()]).toEqual([expect.stringMatching(/^done/), [image, image]])
    expect((await bed.nodes()).filter(isReady)).toHaveLength(2)
  })

  it('fails the retry that creates it after a terminate', async () => {
    await startOldSets('workers')
    const repair = makeChangeBad(bed, ({ name }) => name !== 'workers000000', { neverReady: true })
    beforeNth(bed, 'addMachine', 1, async () => {
      await handle.terminate()
      throw new Error('the worker has died')
    })
    const handle = await bed.start(azure.spec({ pools: { worker } }))
    await bed.endOf(handle)

    const retry = await rollSkipping(bed, azure.spec({ pools: { worker }, ...IMPATIENT }))

    expect(outcomeOf(retry), sayEnd(retry)).toBe('VerifyFailed')

    repair()

    expect(await azure.roll({ pools: { worker } })).toMatchObject({ result: { outcome: 'done', state: 'Running' } })
    expect((await bed.nodes()).filter(isReady)).toHaveLength(1)
  })

  it('is still checked after a rollout of another scale set', async () => {
    await startOldSets('blue', 'green')
    const blue = azure.arm.scaleSets.get('blue')
    Object.assign(blue, { node: { ...blue.node, taints: [{ key: 'example.com/bad', effect: 'NoSchedule' }] } })
    const makeReady = makeChangeBad(bed, named('blue000001'), { neverReady: true })
    const only = (set: string) => ({
      pools: { worker: { ...worker, select: { labels: { set } } } },
      machines: { ...azure.spec().machines, scaleSets: [set] },
    })
    await azure.roll({ ...only('blue'), ...IMPATIENT })
    makeReady()
    await untilReadiness(bed, 'blue000001', true)
    await azure.roll({ ...only('green'), ...IMPATIENT })

    const retry = await azure.roll({ ...only('blue'), ...IMPATIENT })

    expect(sayEnd(retry)).toMatch(/^VerifyFailed: .*example.com\/bad/s)

    await patchNode(bed, 'blue000001', { spec: { taints: [] } })

    expect(sayEnd(await azure.roll(only('blue')))).toMatch(/^done/)
  })
})

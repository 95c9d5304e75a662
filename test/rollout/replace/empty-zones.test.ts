import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { specText } from '../../../src/local/init/spec-text.ts'
import { surveyCluster } from '../../../src/local/init/survey.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { D4 } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { variants } from '../../support/run/variants.ts'

const ZONE = 'topology.kubernetes.io/zone'
const ZONES = ['1', '2', '3']

describeRollout('the replacement of a scale set with several zones', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const spread = (): number[] =>
    ZONES.map((zone) => azure.arm.scaleSets.instances('workers').filter((vm) => vm.zone === zone).length)
  const init = async (): Promise<string> =>
    specText(await surveyCluster({ kubeconfig: bed.target().kubernetes.kubeconfig }))
  const plan = async (spec: Partial<RolloutRequest>) => (await bed.startType('planRollout', azure.spec(spec))).result()

  async function start(capacity: number, zones = ZONES): Promise<void> {
    await azure.startScaleSets({ workers: { zones, capacity } })
    await bed.startWorker()
  }

  it.each([
    { capacity: 1, worker: {} },
    ...variants({ capacity: 2, worker: {} }, { capacity: 2, worker: { maxSurge: 0, maxUnavailable: 1 } }),
  ])(
    'VMSS-15 only warns of fewer instances than zones, and uses as many zones afterwards: %j',
    async ({ capacity, worker }) => {
      await start(capacity)
      await runWorkload(bed.kube.api, 'Deployment', 'app', { on: {} })
      useNewImage(azure)

      const end = await azure.roll({ pools: { worker } })

      expect([outcomeOf(end), spread().filter(Boolean).length], sayEnd(end)).toEqual(['done', capacity])
      expect(sayEnd(end)).toContain('could leave a zone without a node')
    },
  )

  it('VMSS-15 refuses before any change if a pod needs its zone, and keeps each zone with the printed remedy', async () => {
    await start(1, ['1', '2'])
    await runWorkload(bed.kube.api, 'Deployment', 'app', { on: { [ZONE]: 'southcentralus-1' } })

    const refused = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(outcomeOf(refused)).toBe('SettingsRefused')
    expect(azure.acts(false)).toEqual([])
    const [, capacity, ...fields] =
      /capacity of workers to (\d), and set (.*) and (.*) in pools.worker/.exec(sayEnd(refused)) ?? []
    expect(await init()).toContain(`raise the capacity of workers to ${capacity}`)
    azure.arm.scaleSets.change('workers', { capacity: Number(capacity) })
    azure.arm.finishOperations()
    await bed.cluster.kubelets.untilReady(azure.nodeNames())

    const end = await azure.roll({ pools: { worker: { offering: D4, ...parse(fields.join('\n')) } } })

    expect([outcomeOf(end), spread()], sayEnd(end)).toEqual(['done', [1, 1, 0]])
  })

  it('VMSS-15 the spec from init keeps a place for the pods that need a zone', async () => {
    await start(3)
    await allowStartFirst(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'app', { on: { [ZONE]: 'southcentralus-3' } })
    await runWorkload(bed.kube.api, 'Deployment', 'apart', { on: {}, replicas: 3, apart: true, apartBy: ZONE })
    useNewImage(azure)
    const { pools, slowStart } = parse(await init())

    const end = await azure.roll({ pools, slowStart, drain: { ...azure.spec().drain, startFirst: 'auto' } })

    expect([outcomeOf(end), spread()], sayEnd(end)).toEqual(['done', [1, 1, 1]])
    expect(await serving(bed.kube.api, 'app')).toHaveLength(1)
    expect(await serving(bed.kube.api, 'apart')).toHaveLength(3)
  })

  it('VMSS-15 lowers the surge, and names the zone that has fewer nodes than before the first attempt', async () => {
    await start(3, ['1', '2'])
    useNewImage(azure)
    const pools = { worker: { maxSurge: '100%' } }

    const trial = await azure.roll({ pools, limit: 2 })
    const end = await azure.roll({ pools })

    expect(Math.max(...azure.capacitiesSet().map(Number))).toBe(4)
    expect(sayEnd(trial)).toContain('zone southcentralus-1 of scale set workers has 1 node, and had 2')
    expect([outcomeOf(end), spread()], sayEnd(end)).toEqual(['done', [2, 1, 0]])
    expect(sayEnd(end)).not.toContain('zone southcentralus')
  })

  it('VMSS-15 refuses no retry for its own gap, and an undo closes the gap', async () => {
    await start(3)
    const worker = { offering: D4, maxUnavailable: 1 }
    await azure.roll({ pools: { worker }, limit: 1 })
    // Azure takes another zone if the right one is unavailable.
    azure.arm.change('workers_3', (vm) => Object.assign(vm, { zone: '2' }))

    const retry = await plan({ pools: { worker: { offering: D4 } } })
    const end = await azure.roll({ undo: true })

    expect(withSentences(retry)).toMatchObject({
      refusals: [],
      warnings: expect.arrayContaining([expect.stringContaining('without a node')]),
    })
    expect([outcomeOf(end), spread()], sayEnd(end)).toEqual(['done', [1, 1, 1]])
  })

  it('VMSS-15 a retry fills the zone in which Azure had no capacity', async () => {
    await start(2, ['1', '2'])
    await runWorkload(bed.kube.api, 'Deployment', 'app', { on: { [ZONE]: 'southcentralus-1' } })
    useNewImage(azure)
    const error = { code: 'ZonalAllocationFailed', message: 'no capacity' }
    azure.arm.faults.add({ call: 'updateScaleSet', count: null, effect: { kind: 'operationFails', error } })
    const spec = { pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } }
    const failed = [await azure.roll(spec), await azure.roll(spec)]
    azure.arm.faults.clear()

    const end = await azure.roll(spec)

    expect(failed.map(outcomeOf)).toEqual(['CapacityUnavailable', 'CapacityUnavailable'])
    expect(JSON.stringify(failed)).toContain('Its instance workers000002 runs no node')
    expect([outcomeOf(end), spread(), azure.capacity()], sayEnd(end)).toEqual(['done', [1, 1, 0], 2])
    expect(await serving(bed.kube.api, 'app')).toHaveLength(1)
  })

  it('VMSS-15 does not take fault domains for zones', async () => {
    await start(3, [])
    useNewImage(azure)
    for (const [at, name] of azure.nodeNames().entries())
      await bed.kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels: { [ZONE]: `${at}` } } })

    const { pools } = parse(await init())

    expect(pools.worker.maxSurge).toBe('10%')
    expect(await plan({ pools })).toMatchObject({ refusals: [], nodeCount: 3 })
  })
})

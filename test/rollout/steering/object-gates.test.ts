import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy, outcomeOf, rollSkipping, sayEnd } from '../../support/open-change/ends.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'
import { Storage } from '../../support/steering/storage.ts'

const pools = { worker: { offering: 'large' } }
/** The embedded Kubernetes has no custom resources, so a label of w-1 stands for the status. */
const GATE = {
  name: 'storage',
  objects: { apiVersion: 'v1', resource: 'nodes', name: 'w-1' },
  expect: 'object.metadata.labels.storage == "healthy"',
}
const gates = [GATE]

useTimeSkipping()

describeRollout('gates on objects', { keepsWorker: true }, (bed) => {
  const write = (isHealthy: boolean) =>
    bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { storage: isHealthy ? 'healthy' : 'bad' } } })
  const roll = (fields: object) => rollSkipping(bed, bed.spec({ pools, gates, ...fields }))

  async function start(workers = 2): Promise<Storage> {
    await bed.startCluster({ workers })
    await write(true)
    bed.access = { ...bed.access, gateResources: ['nodes'] }
    await bed.startWorker()
    return new Storage(bed, write)
  }

  it('waits before each node and before "done", also if the status turns bad 60 s late', async () => {
    const storage = await start()

    const handle = await bed.startType('clusterRollout', bed.spec({ pools, gates }), undefined, bed.skipping)

    expect(sayEnd(await bed.endOf(handle))).toBe('done')
    expect([stopped(bed), storage.harms, storage.isWhole]).toEqual([['w-1', 'w-2'], [], true])
    const readings = (await timelineOf(bed.client, handle)).timesOf('readObjectGates')
    // At the start, 90 s. After each node, 180 s until the status is good again, and 90 s more.
    expect(((readings.at(-1) ?? 0) - (readings[0] ?? 0)) / 1000).toSatisfy((seconds) => seconds > 630 && seconds < 720)
  })

  it('does not wait if there is nothing to change', async () => {
    const storage = await start()
    storage.isBroken = () => true

    expect(sayEnd(await bed.roll({ pools: { worker: { offering: 'small' } }, gates }))).toBe('done')
  })

  it('counts a soak only after the rebuilds that the canary and its donor have caused', async () => {
    const storage = await start()
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 2 })
    let wasEmpty = false
    storage.isBroken = async (activity) => {
      if (activity === 'checkSoak')
        wasEmpty ||= (await podsOf(bed.kube.api, 'web')).every(({ spec }) => spec.nodeName !== 'w-1')
      return false
    }

    const end = await roll({ stages: [{ nodes: 1, soak: '2m' }], onSoakFailure: 'undo' })

    expect([sayEnd(end), storage.harms, wasEmpty]).toEqual([expect.stringMatching(/^done/), [], true])
    expect(stopped(bed)).toEqual(['w-1', 'w-2'])
  })

  it('fails a soak if the gate turns false again, and the undo does not wait for it', async () => {
    const storage = await start()
    let checks = 0
    storage.isBroken = (activity) => {
      checks += Number(activity === 'checkSoak')
      return checks > 8
    }

    const end = await roll({ stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo' })

    expect(sayEnd(end)).toMatch(/^SoakFailed.*gate storage is false for 1 of 1 nodes: w-1/s)
    expect(offerings(bed)).toEqual(['small', 'small'])
  })

  it('undoes a canary that keeps the gate false', async () => {
    const storage = await start()
    storage.isBroken = () => offerings(bed).includes('large')

    const end = await roll({ stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo', checkInterval: '8h' })

    expect(sayEnd(end)).toMatch(/^SoakFailed.*gate storage is false.*for 24 h/s)
    expect(offerings(bed)).toEqual(['small', 'small'])
  })

  it('an undo waits between its nodes if the gate was true', async () => {
    const storage = await start()
    await roll({ gates: [] })
    const whole = new Storage(bed, write)

    expect(sayEnd(await roll({ undo: true }))).toMatch(/^done/)
    expect([storage.harms.length, whole.harms, whole.isWhole]).toEqual([1, [], true])
    expect(offerings(bed)).toEqual(['small', 'small'])
  })

  it('a retry cannot skip the wait after the last node, even without the gate in its spec', async () => {
    const storage = await start(1)
    storage.isBroken = () => stopped(bed).length > 0
    const first = await bed.start(bed.spec({ pools, gates: [{ ...GATE, settle: 0 }], checkInterval: '1s' }))
    await untilHold(first, 'gate', /is false/)
    await first.signal('cancel')
    await bed.endOf(first)

    const retry = await bed.start(bed.spec())
    await untilHold(retry, 'gate', /is false/)
    storage.isBroken = () => false

    const end = await bed.endOf(retry)
    expect([outcomeOf(end), leftOpenBy(end), stopped(bed)]).toEqual(['done', [], ['w-1']])
  })

  it('finishes a node that an earlier rollout left cordoned, although that node keeps the gate false', async () => {
    const storage = await start()
    const first = await bed.start(bed.spec({ pools, gates: [{ ...GATE, settle: 0 }] }))
    storage.isBroken = async (activity) => {
      if (activity.startsWith('drainNode')) await first.terminate()
      return false
    }
    await first.result().catch(() => undefined)
    storage.isBroken = async () => (await bed.node('w-1')).spec.unschedulable === true

    expect(sayEnd(await roll({}))).toMatch(/^done/)
    expect([stopped(bed), storage.isWhole]).toEqual([['w-1', 'w-2'], true])
  })

  it('fails after 24 hours and names a cordoned node; a retry owes the gate until a person accepts the failure', async () => {
    const storage = await start(3)
    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-2', { spec: { unschedulable: true } })
    storage.isBroken = () => stopped(bed).length > 0

    const first = await roll({ checkInterval: '8h' })
    const retry = await roll({ gates: [{ ...GATE, expect: 'true' }], checkInterval: '8h' })

    expect(sayEnd(first)).toMatch(/^GateFailed.*is false.*cordoned: w-2.*for 24 h/s)
    expect([outcomeOf(retry), stopped(bed)]).toEqual(['GateFailed', ['w-1']])

    const request = { spec: bed.target(), id: leftOpenBy(retry)[0]?.failure?.id, by: 'ada', reason: 'a test volume' }
    await (await bed.startType('acceptFailure', request)).result()

    expect(outcomeOf(await roll({}))).toBe('done')
  })

  it('stops at the first false reading after a node with onFail: stop', async () => {
    await start()

    const end = await roll({ gates: [{ ...GATE, onFail: 'stop' }] })

    expect([outcomeOf(end), stopped(bed)]).toEqual(['GateFailed', ['w-1']])
  })

  it('the plan reads each gate, warns of parallel nodes, and refuses a resource that the access file lacks', async () => {
    await start(3)
    const plan = async (fields: object): Promise<PlanReport> =>
      (await bed.startType('planRollout', bed.spec({ pools, ...fields }))).result()
    const other = (name: string, objects: object) => ({ ...GATE, name, objects: { ...GATE.objects, ...objects } })

    const { notes, warnings } = withSentences(
      await plan({
        pools: { worker: { offering: 'large', maxUnavailable: 2 } },
        gates: [GATE, other('none', { name: 'w-9' }), other('all', { name: undefined })],
      }),
    )
    const refused = await bed.roll({ pools, gates: [other('pods', { resource: 'pods' })] })

    expect(notes.join('\n')).toMatch(/gate storage is true for 1 of 1 nodes\n.*waits at least 1m 30s/)
    expect(warnings.join('\n')).toMatch(/none is unknown: it selects no.*\n.*w-2 has no field for.*\n.*up to 2 nodes/)
    expect(sayEnd(refused)).toMatch(/^SettingsRefused.*gateResources: \[pods\]/)
    expect([bed.acts(), await bed.record()]).toEqual([[], {}])
  })
})

describeRollout('gates on objects while noderoll replaces machines', {}, (bed) => {
  const azure = new ScaleSetBed(bed)

  it.each([1, 2])('completes with maxSurge %i, and creates no machine twice', async (maxSurge) => {
    await azure.startScaleSets()
    useNewImage(azure)
    bed.access = { ...bed.access, gateResources: ['nodes'] }
    await bed.startWorker()
    const names = new Set<string>()
    const storage = new Storage(bed, async (isHealthy) => {
      const labels = { rebuilding: isHealthy ? null : 'true' }
      for (const { metadata } of await bed.nodes()) {
        names.add(metadata.name)
        await bed.kube.api.call('PATCH', `/api/v1/nodes/${metadata.name}`, { metadata: { labels } })
      }
    })
    const objects = { apiVersion: 'v1', resource: 'nodes' }
    const gate = { name: 'storage', objects, expect: '!has(object.metadata.labels.rebuilding)' }

    const end = await rollSkipping(bed, azure.spec({ pools: { worker: { maxSurge } }, gates: [gate] }))

    expect([outcomeOf(end), storage.isWhole, names.size]).toEqual(['done', true, 6])
    // Only the nodes of the first round may overlap.
    expect(storage.harms.length).toBeLessThan(maxSurge)
  })
})

import { expect, it, onTestFinished } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { follow, remedyOf } from '../../support/open-change/remedies.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopLocalServer, temporalCli } from '../../support/rollout/local-commands.ts'
import { onlyWhere } from '../../support/rollout/local-volumes.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { placeDatabase, withVolume } from '../../support/rollout/tied-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'
import { outOfService, RESIZE, stops } from './scenes.ts'

const DONE = { kind: 'completed', result: { outcome: 'done' } }
const BESIDE_WORKER = { ...RESIZE, skipNodes: ['w-3'] }

describeRollout('a rollout of the cluster that runs its Temporal', {}, (bed) => {
  /** The database runs on w-1, and the worker on w-3. Both are in the namespace `default`. */
  async function startCluster(host: string, database: () => Promise<object> | object): Promise<void> {
    await bed.startCluster({ workers: 3 })
    const services = '/api/v1/namespaces/default/services'
    const service = { metadata: { name: 'frontend' }, spec: { selector: { app: 'db' }, ports: [{ port: 7233 }] } }
    await bed.kube.api.call('POST', services, service)
    onTestFinished(async () => void (await bed.kube.api.call('DELETE', `${services}/frontend`)))
    await placeDatabase(bed, 'w-1', await database())
    await place(bed, 'noderoll', { kind: 'StatefulSet', on: ['w-3'] })
    const own = { node: 'w-3', namespace: 'default', pod: 'noderoll-0' }
    await bed.startWorkerProcess(bed.namespace, { place: own, knowsTemporalAs: `${host}:7233` })
  }

  const onLocalVolume = (): Promise<object> =>
    withVolume(bed.kube.api, 'db', { local: { path: '/var/lib/db' }, ...onlyWhere('kubernetes.io/hostname', 'w-1') })
  const databasePods = async (): Promise<unknown[]> =>
    (await serving(bed.kube.api, 'db')).map(({ metadata }) => metadata.uid)

  it('CKS-24 refuses the node of its database, also with selfHosted, and both ways out work', async () => {
    await startCluster('frontend.default', onLocalVolume)
    const before = await databasePods()
    const spec = { ...BESIDE_WORKER, selfHosted: true }

    const refused = await bed.roll(spec)
    expect(refused).toMatchObject({
      type: 'SettingsRefused',
      message: expect.stringMatching(/default.db-0.*noderoll run/s),
    })
    expect(bed.acts()).toEqual([])

    expect(await bed.roll(await follow(bed, remedyOf(refused, 'skip'), spec))).toMatchObject(DONE)
    expect([stops(bed), await databasePods()]).toEqual([['stop w-2'], before])

    const outside = await CommandBed.open({
      TEMPORAL_CLI: await temporalCli(),
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
    })
    onTestFinished(() => stopLocalServer(outside.folder).then(() => outside.close()))
    const ended = await outside.run(['run', '--yes', '--file', await outside.file('spec.json', bed.spec(spec))])
    expect(ended.code, ended.stderr).toBe(0)
    expect([stops(bed), await outOfService(bed)]).toEqual([['stop w-2', 'stop w-1'], []])
    expect(await databasePods()).toHaveLength(1)
  })

  it('CKS-24 refuses the node of its database behind a name without a namespace, and without selfHosted', async () => {
    await startCluster('frontend', onLocalVolume)

    expect(await bed.roll(BESIDE_WORKER)).toMatchObject({
      type: 'SettingsRefused',
      message: expect.stringContaining('default/db-0'),
    })
    expect([bed.acts(), await outOfService(bed)]).toEqual([[], []])
  })

  it('CKS-24 stops before the cordon if no other node has room for its database', async () => {
    const large = { containers: [{ name: 'main', image: 'app', resources: { requests: { cpu: '1500m' } } }] }
    await startCluster('frontend', () => large)
    await place(bed, 'web', { on: ['w-2', 'w-3'], spec: large })
    const before = await databasePods()

    const end = await bed.roll({ ...BESIDE_WORKER, nodes: ['w-1'], preflight: { timeout: '2s' } })

    expect(end).toMatchObject({ type: 'PreflightFailed', message: expect.stringContaining('default/db-0 cannot run') })
    expect([await outOfService(bed), await databasePods()]).toEqual([[], before])
  })

  it('needs no selfHosted for a short name if its database can move', async () => {
    await startCluster('frontend.default', () => ({}))

    expect(await bed.roll(BESIDE_WORKER)).toMatchObject(DONE)
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2'])
  })

  it('only warns of a tied pod in another namespace', async () => {
    await startCluster('frontend.temporal.svc', onLocalVolume)

    const planning = await bed.startType('planRollout', bed.spec({ ...BESIDE_WORKER, selfHosted: true }))
    const plan: PlanReport = await planning.result()

    expect(plan.refusals).toEqual([])
    expect(warningsOf(plan)).toContainEqual(expect.stringMatching(/Temporal runs in this cluster.*default.db-0/))
  })
})

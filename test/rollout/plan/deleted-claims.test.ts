import { stripVTControlCharacters } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { resultText } from '../../../src/cli/output/result-text.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { startOldPool } from '../../support/strategies/strategy-bed.ts'

const CLAIM = '/api/v1/namespaces/default/persistentvolumeclaims/db'
const NAMES_CLAIM = expect.stringMatching(/claim default\/db is being deleted.*default\/db-0.*acceptDataLoss\.volumes/s)
const REBOOT = { reboot: true, pools: { worker: {} }, workloads: { recovery: 'ignore' } } as const

describeRollout('a claim that is being deleted, with the role in deploy/rbac.yaml', { keepsWorker: true }, (bed) => {
  const roll = async (spec: RolloutRequest) => bed.endOf(await bed.start(spec))
  const uidOfPod = async () => (await podsOf(bed.kube.api, 'db'))[0]?.metadata.uid

  async function runDatabase(): Promise<void> {
    const on = (await bed.nodes()).slice(0, 1).map(({ metadata }) => metadata.name)
    const spec = { volumes: await networkVolume(bed.kube.api, 'db') }
    await bed.kube.api.ok('PATCH', CLAIM, { metadata: { finalizers: ['kubernetes.io/pvc-protection'] } })
    await place(bed, 'db', { kind: 'StatefulSet', on, spec, startMs: 0 })
    await bed.startWorker()
  }

  it.each(['restart', 'replace', 'reimage'] as const)(
    '%s: plan and rollout refuse before the first cordon',
    async (way) => {
      const pool = await startOldPool(bed, way, 2)
      await runDatabase()
      expect(await planOf(bed, pool.spec(1))).toMatchObject({ refusals: [] })
      await bed.kube.api.ok('DELETE', CLAIM)
      const position = await bed.kube.audit.mark()

      expect(await planOf(bed, pool.spec(1))).toMatchObject({ refusals: expect.arrayContaining([NAMES_CLAIM]) })
      expect(await roll(pool.spec(1))).toMatchObject({ type: 'SettingsRefused', message: NAMES_CLAIM })

      await bed.kube.audit.settled()
      const sent = await bed.kube.audit.since(position, { user: 'noderoll' })
      expect(sent.filter(({ verb, code }) => ['patch', 'update'].includes(verb) || code === 403)).toEqual([])
    },
  )

  it('stops no rollout of other nodes, and none whose spec accepts the loss. That result is not just healthy', async () => {
    await bed.startCluster({ workers: 2 })
    await runDatabase()
    await bed.kube.api.ok('DELETE', CLAIM)
    bed.breaksOnPurpose('db', 'its claim is deleted')
    const headline = async (changes: Partial<RolloutRequest>) => {
      const end = await roll(bed.spec({ ...REBOOT, ...changes }))
      return end.kind === 'completed' ? stripVTControlCharacters(resultText(end.result)).split('\n')[0] : end.message
    }

    expect(await headline({ nodes: ['w-2'] })).toBe('prod: done, 1 node rolled (w-2); the nodes are healthy')
    expect(await headline({ nodes: ['w-1'], acceptDataLoss: { volumes: ['db'] } })).toBe(
      'prod: done, 1 node rolled (w-1); data of default/db is lost',
    )
  })

  it.each([{ timeout: '20s' }, { timeout: '20s', onBlocked: 'force', force: { drainOlderThan: '1s' } }] as const)(
    'keeps its pod if the deletion comes after the plan: %j',
    async (drain) => {
      await bed.startCluster({ workers: 2 })
      await runDatabase()
      const uid = await uidOfPod()
      bed.beforeStep = async (step) => {
        if (step === 'drainNode') await bed.kube.api.ok('DELETE', CLAIM)
      }

      const end = await roll(bed.spec({ ...REBOOT, nodes: ['w-1'], drain }))

      expect(end).toMatchObject({ type: 'DrainBlocked', message: NAMES_CLAIM })
      expect([await uidOfPod(), stopped(bed), (await bed.node('w-1')).spec.unschedulable]).toEqual([uid, [], undefined])
    },
  )

  it('is refused if noderoll may not read claims', async () => {
    await bed.startCluster({ workers: 2 })
    await runDatabase()
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterroles/noderoll'
    const { rules } = await bed.kube.api.ok<{ rules: { resources?: string[] }[] }>('GET', path)
    const others = rules.filter(({ resources }) => !resources?.includes('persistentvolumeclaims'))
    await bed.kube.api.ok('PATCH', path, { rules: others })
    onTestFinished(() => grantNoderoll(bed.kube))

    const end = await roll(bed.spec({ ...REBOOT, nodes: ['w-1'] }))

    expect(end).toMatchObject({ type: 'NotAllowed', message: expect.stringContaining('get persistentvolumeclaims') })
    expect(bed.acts()).toEqual([])
  })
})

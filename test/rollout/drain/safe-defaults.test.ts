import { expect, it } from 'vitest'
import { applicationLines } from '../../../src/core/outages/application-lines.ts'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { remediesOf, remedyOf } from '../../support/open-change/remedies.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { addBarePod, addBudget, BUDGETS, PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowDrain, cordonedNodes, drainSpec, nodesOf, withEmptyDir } from '../../support/rollout/drain-shell.ts'
import { followPods, place } from '../../support/rollout/placed-pods.ts'
import type { Node } from '../../support/rollout/rollout-bed.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { REBOOT, withVolume } from '../../support/rollout/tied-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { pools: { worker: { offering: 'large' } } }
const JOBS = '/apis/batch/v1/namespaces/default/jobs'
const CONTAINERS = [{ name: 'main', image: 'registry.example/app:1' }]

describeRollout('safe by default', {}, (bed) => {
  async function start(workers = 2): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
  }

  async function expectRefused(spec: object, words: RegExp) {
    const end = await bed.endOf(await bed.start(spec))
    expect(sayEnd(end)).toMatch(/^SettingsRefused/)
    expect(sayEnd(end)).toMatch(words)
    expect([bed.acts(), await cordonedNodes(bed)]).toEqual([[], []])
    return end
  }

  const placeStore = (on: string) => place(bed, 'db', { on: [on], startMs: 0, spec: withEmptyDir('/data') })
  const drain = async (drainNodes: object) => bed.endOf(await bed.start(drainSpec(bed, drainNodes)))

  async function placeJob(nodes: string[], limit: object, annotations = {}): Promise<void> {
    const { api } = bed.kube
    const spec = { restartPolicy: 'Never', terminationGracePeriodSeconds: 0, containers: CONTAINERS }
    const job = { ...limit, suspend: true, template: { spec } }
    const { metadata } = await api.ok('POST', JOBS, { metadata: { name: 'backup' }, spec: job })
    const ownerReferences = [
      { apiVersion: 'batch/v1', kind: 'Job', name: 'backup', uid: metadata.uid, controller: true },
    ]
    for (const [at, nodeName] of nodes.entries())
      await api.ok('POST', PODS, {
        metadata: {
          name: `backup-${at + 1}`,
          labels: { app: 'backup', 'job-name': 'backup' },
          annotations,
          ownerReferences,
        },
        spec: { ...spec, nodeName },
      })
    await waitUntil(async () => (await serving(api, 'backup')).length === nodes.length, { for: 'the job' })
  }

  it('refuses data on a later node, also in a trial; the name lets a rollout and its undo pass', async () => {
    await start()
    await placeStore('w-2')
    await place(bed, 'web', { on: ['w-1'], startMs: 0, spec: withEmptyDir('/tmp') })

    const refused = await expectRefused(bed.spec({ ...LARGE, limit: 1 }), /data of default\/db in \/data \(emptyDir\)/)
    const done = await bed.roll({ ...LARGE, ...remedyOf(refused, 'accept').spec })

    expect(done).toMatchObject({ result: { outcome: 'done', applications: { lost: { data: ['default/db'] } } } })
    expect([outcomeOf(await bed.roll({ undo: true })), offerings(bed)]).toEqual(['done', ['small', 'small']])
  })

  it('accepts and names the data of a single replica that starts first', async () => {
    await Promise.all([start(), allowDrain(bed)])
    await placeStore('w-1')
    const spec = { ...drainSpec(bed, { names: ['w-1'] }), acceptDataLoss: { workloads: ['default/db'] } }

    const done = await bed.endOf(await bed.start(spec))

    expect(done).toMatchObject({ result: { outcome: 'done', applications: { lost: { data: ['default/db'] } } } })
  })

  it.each([
    ['emptyDir', {}],
    ['hostPath', { path: '/srv/db' }],
  ])('keeps the data in the %s of a pod that arrives after the start', async (kind, source) => {
    await start()
    bed.beforeStep = async (activity) => {
      if (activity !== 'preflightBatch') return
      bed.beforeStep = null
      const spec = { ...withEmptyDir('/data'), volumes: [{ name: 'files', [kind]: source }] }
      await place(bed, 'db', { on: ['w-1'], startMs: 0, spec })
    }

    expect(sayEnd(await bed.roll(LARGE))).toMatch(/would lose the data.*--accept-data-loss default\/db/s)
    expect([bed.acts(), await nodesOf(bed, 'db')]).toEqual([[], ['w-1']])
  })

  it('repairs a failed node before it refuses the data on a later one, and then begins no other', async () => {
    await start(3)
    await placeStore('w-3')
    const path = `${PODS}/${(await podsOf(bed.kube.api, 'db'))[0]?.metadata.name}`
    const setSafe = (value: string | null) =>
      bed.kube.api.ok('PATCH', path, {
        metadata: { annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': value } },
      })
    await setSafe('true')
    const repair = makeChangeBad(bed, hasOffering('large'), { neverReady: true })
    bed.expiresAt = /^verifyHealth.*not ready/
    expect(outcomeOf(await bed.roll(LARGE))).toBe('VerifyFailed')
    bed.expiresAt = null
    await setSafe(null)
    repair()

    expect(sayEnd(await bed.roll(LARGE))).toMatch(/data of default\/db/)
    expect([offerings(bed), await cordonedNodes(bed)]).toEqual([['large', 'small', 'small'], []])
  })

  it('names a Job that it has ended for good, and does not say that nothing went down', async () => {
    await start()
    await placeJob(['w-1'], { backoffLimit: 0 })

    const end = await bed.roll({ ...LARGE, acceptDataLoss: { workloads: ['default/backup'] } })

    expect(applicationLines(Object(end).result.applications)).toEqual(['Ended for good: default/backup'])
  })

  it('refuses a pod without a controller, and a pod with two PDBs', async () => {
    const { api } = bed.kube
    await start()
    await addBarePod(api, 'debug', 'w-2')
    await expectRefused(bed.spec(LARGE), /default\/debug/)
    await api.ok('DELETE', `${PODS}/debug`)
    await place(bed, 'web', { on: ['w-2', 'w-2'], startMs: 0 })
    await addBudget(api, 'web', 1, 2)
    const second = { minAvailable: 1, selector: { matchLabels: { app: 'web' } } }
    await api.ok('POST', BUDGETS, { metadata: { name: 'second' }, spec: second })
    await expectRefused(bed.spec(LARGE), /several disruption budgets/)
    await api.ok('DELETE', `${BUDGETS}/second`)

    expect(outcomeOf(await bed.roll(LARGE))).toBe('done')
  })

  it('refuses a pod that would not come back', async () => {
    const { api } = bed.kube
    await start()
    await patchNode(bed, 'w-2', { metadata: { labels: { disk: 'ssd' } } })
    await place(bed, 'db', { on: ['w-2'], startMs: 0, spec: { nodeSelector: { disk: 'ssd' } } })
    await patchNode(bed, 'w-2', { metadata: { labels: { disk: null } } })

    await expectRefused(bed.spec(REBOOT), /default\/db will not get an evicted pod back/)
    expect(await serving(api, 'db')).toHaveLength(1)
  })

  it('refuses to drain both copies that only its nodes can run, but drains one', async () => {
    await start(3)
    await allowDrain(bed)
    for (const name of ['w-1', 'w-2']) await patchNode(bed, name, { metadata: { labels: { disk: 'ssd' } } })
    await place(bed, 'db', {
      kind: 'StatefulSet',
      on: ['w-1', 'w-2'],
      startMs: 0,
      spec: { nodeSelector: { disk: 'ssd' } },
    })

    await expectRefused(drainSpec(bed, { names: ['w-1', 'w-2'] }), /default\/db/)
    expect(outcomeOf(await drain({ names: ['w-1'] }))).toBe('done')
  })

  it('stops a single replica with Recreate before its successor exists', async () => {
    await start()
    await allowDrain(bed)
    await place(bed, 'bot', { on: ['w-1'], startMs: 0, spec: { terminationGracePeriodSeconds: 2 } })
    const recreate = { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } }
    await bed.kube.api.ok('PATCH', '/apis/apps/v1/namespaces/default/deployments/bot', recreate)
    const [alive, counts] = [new Set(), [] as number[]]
    followPods(bed, 'bot', ({ metadata, status }, isGone) => {
      if (isGone || ['Failed', 'Succeeded'].includes(status?.phase)) alive.delete(metadata.uid)
      else alive.add(metadata.uid)
      counts.push(alive.size)
    })

    expect(outcomeOf(await drain({ names: ['w-1'] }))).toBe('done')
    expect([Math.max(...counts), await nodesOf(bed, 'bot')]).toEqual([1, ['w-2']])
  })

  it('refuses a second writer that it cannot prevent', async () => {
    await start()
    const volumes = [{ name: 'files', nfs: { server: 'nas', path: '/db' } }]
    await place(bed, 'db', { on: ['w-2'], startMs: 0, spec: { ...withEmptyDir('/data'), volumes } })

    await expectRefused(bed.spec(LARGE), /two pods of Deployment default\/db.*may not patch pods/)
    await allowDrain(bed)
    expect(outcomeOf(await bed.roll(LARGE))).toBe('done')
  })

  it.each([
    ['no retry', { backoffLimit: 0 }, {}, true],
    ['do-not-disrupt', {}, { 'karpenter.sh/do-not-disrupt': 'true' }, true],
    [
      'a rule that fails it',
      { podFailurePolicy: { rules: [{ action: 'FailJob', onExitCodes: { operator: 'NotIn', values: [0] } }] } },
      {},
      true,
    ],
    [
      'no retry, and a rule that ignores one exit code',
      {
        backoffLimit: 0,
        podFailurePolicy: { rules: [{ action: 'Ignore', onExitCodes: { operator: 'In', values: [137] } }] },
      },
      {},
      true,
    ],
    [
      'no retry, and a rule that counts an exit code before one that ignores evictions',
      {
        backoffLimit: 0,
        podFailurePolicy: {
          rules: [
            { action: 'Count', onExitCodes: { operator: 'In', values: [143] } },
            { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] },
          ],
        },
      },
      {},
      true,
    ],
    ['retries', {}, {}, false],
  ])('a Job with %s', async (_, limit, annotations, isAwaited) => {
    const { api } = bed.kube
    await start()
    await placeJob(['w-1'], limit, annotations)

    const end = await bed.roll({ ...LARGE, drain: { timeout: '3s' } })

    expect([outcomeOf(end), (await podsOf(api, 'backup')).length]).toEqual(
      isAwaited ? ['DrainBlocked', 1] : ['done', 0],
    )
    if (!isAwaited) return
    expect(remediesOf(end)[0]).toMatchObject({ kind: 'wait', spec: { drain: { timeout: '3600s' } } })
    await api.ok('PATCH', `${PODS}/backup-1/status`, { status: { phase: 'Succeeded' } })
    expect(outcomeOf(await bed.roll(LARGE))).toBe('done')
  })

  it.each([
    ['waits for', ['w-1', 'w-2'], ['DrainBlocked', 2, true]],
    ['evicts', ['w-1'], ['done', 1, false]],
  ])('%s the pods of a Job with one retry on two nodes, in a drain of %s', async (_, names, expected) => {
    await Promise.all([start(3), allowDrain(bed)])
    await placeJob(['w-1', 'w-2'], { backoffLimit: 1 })
    const spec = { ...drainSpec(bed, { names }), drain: { timeout: '3s' } }
    const { findings = [] } = await (await bed.startType('planRollout', spec)).result()

    const end = await bed.endOf(await bed.start(spec))

    const isForeseen = findings.some(({ code }: { code: string }) => code === 'jobAwaited')
    expect([outcomeOf(end), (await podsOf(bed.kube.api, 'backup')).length, isForeseen]).toEqual(expected)
  })

  it('refuses a minimal spec without the role for the test pod', async () => {
    await start()

    const refused = await expectRefused(bed.withDefaults(LARGE), /cannot test the network/)
    expect(JSON.stringify(remediesOf(refused))).toMatch(/deploy\/test-pod.yaml.*testPod/)
    await allowTestPod(bed)
    expect(outcomeOf(await bed.endOf(await bed.start(bed.withDefaults(LARGE))))).toBe('done')
  })

  it('fails as Incomplete if it leaves a node out of date, and needs no acceptance afterwards', async () => {
    await bed.startCluster({ control: 1, workers: 1 })
    await bed.startWorker()
    await bed.roll({ rollout: false, pools: { control: { offering: 'large' } } })

    expect(await bed.roll(LARGE)).toMatchObject({
      type: 'Incomplete',
      message: expect.stringContaining('noderoll must not stop'),
      result: { outcome: 'incomplete', done: { names: ['w-1'] }, account: { left: { names: ['c-1'] } } },
    })
    expect(outcomeOf(await bed.roll({ ...LARGE, skipNodes: ['c-1'] }))).toBe('done')
  })

  it('shrinks a machine that a person has grown only by its name, and an undo leaves it out', async () => {
    await start()
    await bed.roll(LARGE)
    bed.cluster.cloud.machine('w-2').offering = 'huge'

    for (const spec of [LARGE, { pools: {} }]) expect(sayEnd(await bed.roll(spec))).toMatch(/w-2 would become smaller/)
    expect([outcomeOf(await bed.roll({ undo: true })), offerings(bed)]).toEqual(['done', ['small', 'huge']])
    expect([outcomeOf(await bed.roll({ ...LARGE, nodes: ['w-2'] })), offerings(bed)]).toEqual([
      'done',
      ['small', 'large'],
    ])
  })

  it('keeps a drained node protected from scale-down only if it has a local volume', async () => {
    await start(3)
    await allowDrain(bed)
    const nodeSelectorTerms = [
      { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['w-1'] }] },
    ]
    await withVolume(bed.kube.api, 'db', {
      local: { path: '/var/lib/db' },
      nodeAffinity: { required: { nodeSelectorTerms } },
    })

    expect(outcomeOf(await drain({ names: ['w-1', 'w-2'] }))).toBe('done')

    const isProtected = ({ metadata }: Node) =>
      'cluster-autoscaler.kubernetes.io/scale-down-disabled' in (metadata.annotations ?? {})
    expect((await bed.nodes()).map(isProtected)).toEqual([true, false, false])
  })
})

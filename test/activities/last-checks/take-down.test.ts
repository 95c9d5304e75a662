import { randomUUID } from 'node:crypto'
import { ApplicationFailure } from '@temporalio/common'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ChangeJob, RolloutActivities, Stopped } from '../../../src/api/activities.ts'
import type { FailureType } from '../../../src/api/failures.ts'
import { HEARTBEAT_SECONDS } from '../../../src/api/timing.ts'
import type { VerifyJob } from '../../../src/api/verify-activities.ts'
import { baselineOfNewNode } from '../../../src/core/groups/new-node.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { batchNodeName, START_POSITION } from '../../../src/core/model/batch.ts'
import { NO_SETTINGS } from '../../../src/core/model/pool.ts'
import { addPod, NODES, PODS } from '../../support/kubernetes/bed.ts'
import { answer, pass } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { addLocalVolume } from '../../support/rollout/local-volumes.ts'
import type { Node } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'
import { Steps } from './steps.ts'
import { type Pool, type TakeDownName, type Trait, WAYS, type Way } from './ways.ts'

/** The moment between the drain of `node` and the step that takes its machine down. */
interface Scene {
  readonly way: Way
  readonly pool: Pool
  readonly node: string
  job: Parameters<RolloutActivities['removeMachine']>[0]
}

/** `waits`: the step checks again, in this attempt or in the next one. */
type End = Stopped['kind'] | FailureType | 'waits'

interface Row {
  readonly id?: string
  readonly when: string
  readonly only?: Trait
  readonly ends: End
  /** Set if the step has already written its mark. */
  readonly isMarked?: true
  happen?(scene: Scene): unknown
}

const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
/** A step that was scheduled this long ago asks for the admission again. */
const LATE_SECONDS = 2

describeRollout('the last checks', { proxy: true, judgesItself: true }, (bed) => {
  let steps: Steps
  beforeEach(() => {
    steps = new Steps()
  })
  afterEach(async () => {
    await steps.close()
    vi.restoreAllMocks()
  })

  const ROWS: readonly Row[] = [
    { when: 'a worker node is drained', ends: 'stopped' },
    { when: 'a control node has two healthy peers', only: 'controlPlane', ends: 'stopped' },
    { when: 'the spare is healthy', only: 'spare', ends: 'stopped' },

    {
      id: 'CKS-24',
      when: 'another rollout has taken the Lease',
      ends: 'LeaseLost',
      happen: () => bed.kube.api.ok('PATCH', LEASE, { spec: { holderIdentity: 'another rollout' } }),
    },
    {
      when: 'the Lease cannot be read',
      ends: 'waits',
      happen: () => bed.proxy.on({ path: /leases\/noderoll/ }, answer(500)),
    },
    {
      id: 'CKS-24',
      when: 'the worker stalls right before its request',
      ends: 'waits',
      isMarked: true,
      happen: stallAtLastWrite,
    },
    {
      id: 'CKS-20',
      when: 'an operator has cancelled',
      ends: 'notAdmitted',
      happen: () => {
        steps.admission = async () => ({ kind: 'stop', why: 'cancelled' })
      },
    },
    {
      when: 'the workflow does not say whether it continues',
      ends: 'waits',
      happen: () => {
        steps.admission = () => Promise.reject(new Error('no answer'))
      },
    },
    {
      id: 'CKS-19',
      when: 'less than changeReserve is left',
      ends: 'BatchTimedOut',
      happen: (scene) => {
        scene.job = { ...scene.job, notAfterSeconds: LATE_SECONDS - 1 }
      },
    },

    {
      when: 'a later batch has marked the node',
      ends: 'NodeChanged',
      happen: (scene) => {
        scene.job = { ...scene.job, token: randomUUID() }
      },
    },
    {
      id: 'B03',
      when: 'an administrator has uncordoned the node',
      ends: 'notDrained',
      happen: ({ node }) => setCordon(node, false),
    },
    {
      id: 'CKS-15',
      when: 'the node is uncordoned between the checks and the mark',
      ends: 'notDrained',
      happen: ({ node }) =>
        bed.proxy.on({ method: 'PATCH', path: /\/nodes\// }, () => setCordon(node, false).then(() => pass()), {
          times: 1,
        }),
    },
    {
      id: 'B03',
      when: 'a new pod has started on the node',
      ends: 'notDrained',
      happen: ({ node }) => addOperatorPod(node),
    },
    {
      when: 'a pod without a controller has started on the node',
      ends: 'DrainRefused',
      happen: ({ node }) => addPod(bed.kube.api, 'debug', node),
    },

    {
      id: 'CKS-02',
      when: 'the provider has begun an upgrade',
      only: 'cloud',
      ends: 'PreflightFailed',
      happen: ({ pool }) => pool.beginUpgrade?.(),
    },
    {
      when: 'the node has rebooted since its cordon',
      only: 'cloud',
      ends: 'NodeChanged',
      happen: ({ node, job }) => {
        bed.cluster.kubelets.reboot(node)
        return untilNode(node, ({ status }) => status.nodeInfo.bootID !== job.baseline.bootId)
      },
    },
    {
      when: 'the node has got a local volume',
      only: 'erasesDisks',
      ends: 'PreflightFailed',
      happen: ({ node }) => addLocalVolume(bed.kube.api, 'db', node),
    },
    {
      when: 'the address of the host leads to another node',
      only: 'host',
      ends: 'PreflightFailed',
      happen: confuseHosts,
    },
    {
      when: 'an autoscaler has deleted the spare',
      only: 'spare',
      ends: 'NodeChanged',
      happen: ({ pool }) => pool.azure?.arm.scaleSets.deleteInstances('workers', [2]),
    },
    {
      when: 'the spare is no longer Ready',
      only: 'spare',
      ends: 'waits',
      happen: ({ job }) => {
        const spare = job.spare?.node.node ?? ''
        bed.cluster.kubelets.script(spare, { neverReady: true })
        return untilNode(spare, ({ status }) =>
          status.conditions.some((one) => one.type === 'Ready' && one.status !== 'True'),
        )
      },
    },

    {
      id: 'CKS-13',
      when: 'another etcd member has become unhealthy',
      only: 'controlPlane',
      ends: 'PreflightFailed',
      happen: ({ node }) => bed.cluster.cloud.scriptEtcd(peersOf(node)[0], { healthy: false }),
    },
    {
      id: 'CKS-13',
      when: 'another etcd member does not answer',
      only: 'controlPlane',
      ends: 'waits',
      happen: ({ node }) => bed.cluster.cloud.crash(peersOf(node)[0]),
    },
    {
      id: 'CKS-13',
      when: 'the batch also takes down a second of three etcd members',
      only: 'controlPlane',
      ends: 'PreflightFailed',
      happen: (scene) => {
        scene.job = { ...scene.job, node: { ...scene.job.node, besides: [peersOf(scene.node)[0]] } }
      },
    },
    {
      id: 'CKS-13',
      when: 'no other API server is healthy',
      only: 'controlPlane',
      ends: 'PreflightFailed',
      happen: ({ node }) => {
        for (const peer of peersOf(node)) bed.cluster.cloud.scriptApiServer(peer, { ready: false })
      },
    },
    {
      id: 'CKS-13',
      when: 'an administrator has cordoned another control node',
      only: 'controlPlane',
      ends: 'PreflightFailed',
      happen: ({ node }) => setCordon(peersOf(node)[0], true),
    },
  ]

  for (const activity of Object.keys(WAYS) as TakeDownName[])
    for (const way of WAYS[activity])
      describe(`before ${way.name}`, () => {
        for (const row of ROWS.filter(({ only }) => only === undefined || way.traits.includes(only))) {
          const goesDown = row.ends === 'stopped'
          it(`${row.id ?? ''} ${goesDown ? 'pass' : 'keep the machine up'} if ${row.when}`.trim(), async () => {
            const scene = await drained(way, row.only)
            await row.happen?.(scene)
            const before = scene.pool.down()

            const { end, waits } = steps.start(activity, scene.job, LATE_SECONDS)
            const ended = await Promise.race(row.ends === 'waits' ? [end, waits] : [end]).then(
              ({ kind }) => kind,
              endOf,
            )

            expect({ ended, down: scene.pool.down() }).toEqual({
              ended: row.ends,
              down: goesDown ? [scene.node] : before,
            })
            // Without the mark, noderoll can return the node to service.
            expect(!goesDown && (await isActing(scene.node))).toBe(row.isMarked ?? false)
          })
        }
      })

  async function drained(way: Way, trait: Trait | undefined): Promise<Scene> {
    const pool = await way.start(bed, trait)
    const job = await steps.untilDrained(pool.request)
    expect(job.node.type).toBe(trait === 'controlPlane' ? 'control' : 'worker')
    return {
      way,
      pool,
      node: batchNodeName(job.node),
      job: trait === 'spare' ? { ...job, spare: await addSpare(job) } : job,
    }
  }

  async function addSpare(job: ChangeJob): Promise<VerifyJob> {
    const peers = await steps.run('readPeers', job)
    await steps.run('addMachine', { ...job, position: START_POSITION, running: [{ ...job.node, isDraining: false }] })
    await bed.untilNodesTakePods()
    const [spare] = await steps.run('findSpares', { ...job, known: [job.node.machineId], counted: [] })
    if (spare === undefined) throw new Error('the scale set has no spare')
    const check = {
      limits: job.spec.limits,
      settings: NO_SETTINGS,
      baseline: baselineOfNewNode(spare.uid, peers),
      peers,
    }
    return { ...job, ...check, node: { ...job.node, ...spare, how: 'return' } }
  }

  /** Lets the monotonic clock jump while the step awaits its last answer from Kubernetes, as in a frozen process. */
  function stallAtLastWrite({ way }: Scene): void {
    const now = performance.now.bind(performance)
    const onResponse = ({ status }: { readonly status: number }): void => {
      if (status === 200) vi.spyOn(performance, 'now').mockImplementation(() => now() + HEARTBEAT_SECONDS * 1000)
    }
    let isMarked = false
    bed.proxy.on(({ method, path, body }) => {
      isMarked ||= body.includes(MARK_KEYS.acting)
      return isMarked && method !== 'GET' && path.includes(way.writesRecord ? '/configmaps' : '/nodes')
    }, pass({ onResponse }))
  }

  function setCordon(node: string, unschedulable: boolean): Promise<unknown> {
    return bed.kube.api.ok('PATCH', `${NODES}/${node}`, { spec: { unschedulable } })
  }

  async function addOperatorPod(node: string): Promise<void> {
    await addPod(bed.kube.api, 'db-1', node)
    const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: randomUUID(), controller: true }
    await bed.kube.api.ok('PATCH', `${PODS}/db-1`, { metadata: { ownerReferences: [owner] } })
  }

  function untilNode(name: string, holds: (node: Node) => boolean): Promise<unknown> {
    return waitUntil(async () => holds(await bed.node(name)), { for: `the report of ${name}` })
  }

  async function isActing(node: string): Promise<boolean> {
    return MARK_KEYS.acting in ((await bed.node(node)).metadata.annotations ?? {})
  }
})

function peersOf(node: string): [string, string] {
  return ['c-1', 'c-2', 'c-3'].filter((name) => name !== node) as [string, string]
}

/** The rollout has read the boot id from the wrong host, too. Otherwise, a reboot would count as done. */
function confuseHosts(scene: Scene): void {
  const { job, pool } = scene
  const [own, other] = pool.hosts ?? []
  if (own?.name !== scene.node || other === undefined) throw new Error('the rollout has not begun with the first host')
  own.ids = other.ids
  if (job.node.wants.oldBoot)
    scene.job = { ...job, node: { ...job.node, wants: { ...job.node.wants, oldBoot: own.ids.bootId } } }
}

function endOf(error: unknown): End {
  return error instanceof ApplicationFailure && error.nonRetryable ? (error.type as FailureType) : 'waits'
}

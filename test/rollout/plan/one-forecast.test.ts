import { beforeEach, expect, it } from 'vitest'
import { BUDGETS, createApp, labelsFor, PODS, undermine } from '../../../bench/check/objects.ts'
import { type RandomCluster, randomCluster } from '../../../bench/check/random-cluster.ts'
import { type CheckFinding, checkCluster, type Finding } from '../../../src/client/index.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { addBudget } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { waitUntil } from '../../support/wait.ts'

const FIRST_SEED = Number(process.env.NODEROLL_RANDOM_SEED ?? 12)
const SEEDS = Array.from({ length: Number(process.env.NODEROLL_RANDOM_CASES ?? 8) }, (_, index) => FIRST_SEED + index)
const QUIET_MS = 300

describeRollout('the plan, and the column noderoll of check', { keepsWorker: true }, (bed) => {
  beforeEach(async () => {
    await allowStartFirst(bed)
  })

  /** Only `check` keeps a dead or cordoned node as it is, and doubts more where room is short. So the nodes work, and have room. */
  async function create({ nodes, apps }: RandomCluster, hasWindows: boolean): Promise<void> {
    await bed.startCluster({ workers: nodes.length })
    for (const node of nodes) {
      const os = hasWindows && node === nodes.at(-1) ? 'windows' : 'linux'
      const labels = { 'topology.kubernetes.io/zone': node.zone, 'kubernetes.io/os': os, ...labelsFor(node, apps) }
      await labelNodes(bed, [node.name], labels)
    }
    for (const app of apps) await createApp(bed.kube.api, { ...app, milliCpu: 0 })
    await untilQuiet()
    // These kubelets would start each version, and this API server knows no ServiceAccount.
    for (const app of apps.filter(({ rule }) => rule === 'deletedClaim' || rule === 'lostLabel'))
      await undermine(bed.kube.api, app)
    await untilQuiet()
  }

  async function untilQuiet(): Promise<void> {
    let [last, sinceMs] = ['', 0]
    const isQuiet = async (): Promise<boolean> => {
      const objects = [...(await bed.kube.api.list(PODS)), ...(await bed.kube.api.list(BUDGETS))]
      const versions = objects.map(({ metadata }) => metadata.resourceVersion).join()
      if (versions !== last) [last, sinceMs] = [versions, performance.now()]
      return performance.now() - sinceMs > QUIET_MS
    }
    await waitUntil(isQuiet, { for: 'a quiet cluster' })
  }

  /** Expects both to agree, and returns what they have found. */
  async function compare(): Promise<Record<string, string[]>> {
    await bed.startWorker()
    const drain = { startFirst: 'auto', timeout: '15m' } as const
    const plan = await planOf(
      bed,
      bed.spec({
        reboot: true,
        pools: { worker: {} },
        batchTimeout: '1h',
        drain,
        acceptDataLoss: { workloads: ['*/*'] },
      }),
    )
    const nodes = plan.order.flatMap((group) => group.nodes.map((line) => line.split(':')[0] ?? ''))
    const check = await checkCluster({ kubeconfig: await bed.kube.kubeconfigFile(), nodes })

    const names = (subjects: readonly string[]) => [...new Set(subjects.map((one) => one.replace(/^\S+ /, '')))].sort()
    const inPlan = (is: (finding: Finding) => unknown) =>
      names(plan.findings?.filter(is).map((one) => one.subject) ?? [])
    const inCheck = (is: (finding: CheckFinding) => unknown) =>
      names(check.findings.filter((one) => one.noderoll !== 'no' && is(one)).map((one) => one.subject))
    // For a budget that lost pods use up, the plan names those pods.
    const isBudget = ({ code, reason }: Pick<Finding, 'code' | 'reason'>) =>
      /^budget(?!OfOperator)/.test(code) && !reason.includes('do not come back')
    const byCode = (code: string) => (one: { code: string }) => one.code === code
    const found = {
      certainBlocks: inCheck((one) => isBudget(one) && one.noderoll === 'yes'),
      blocks: inCheck(isBudget),
      downWithNode: inCheck(({ code, noderoll }) => code === 'noOtherNode' && noderoll === 'yes'),
      lostPods: inCheck(byCode('podNotRecreated')),
      lostClaims: inCheck(byCode('claimDeleted')),
      lostFiles: inCheck(byCode('dataLeftBehind')),
    }
    expect({
      certainBlocks: inPlan((one) => isBudget(one) && one.fails),
      blocks: inPlan(isBudget),
      downWithNode: inPlan(({ reason }) => reason.includes('no other node can take')),
      lostPods: inPlan(({ code }) => ['podNotRecreated', 'earlierPodBroken'].includes(code)),
      lostClaims: inPlan(byCode('claimDeleted')),
      lostFiles: inPlan(byCode('dataLeftBehind')),
    }).toEqual(found)
    const down = inPlan(({ code, subject }) => code === 'workloadDown' && !subject.startsWith('DaemonSet'))
    expect(down).toEqual(
      inCheck(({ kind, code, noderoll }) => kind === 'outage' && code !== 'podNotRecreated' && noderoll === 'yes'),
    )
    return found
  }

  it.each(SEEDS)('agree about the random cluster %i', async (seed) => {
    await create(randomCluster(seed), seed % 4 === 0)

    expect(Object.values(await compare()).flat()).not.toEqual([])
  })

  it('agree about a pod whose only other node runs Windows', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1'], kind: 'StatefulSet' })
    await labelNodes(bed, ['w-1', 'w-2'], { 'kubernetes.io/os': 'linux' })
    expect(await compare()).toMatchObject({ downWithNode: [] })

    await labelNodes(bed, ['w-2'], { 'kubernetes.io/os': 'windows' })

    expect(await compare()).toMatchObject({ downWithNode: ['default/web'] })
  })

  it('agree about a budget beside a strict spread', async () => {
    await bed.startCluster({ workers: 2 })
    const labelSelector = { matchLabels: { app: 'web' } }
    const spread = {
      maxSkew: 2,
      topologyKey: 'kubernetes.io/hostname',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector,
    }
    const on = ['w-1', 'w-1', 'w-2', 'w-2']
    await place(bed, 'web', { on, spec: { topologySpreadConstraints: [spread] } })
    await place(bed, 'twin', { on })
    for (const app of ['web', 'twin']) await addBudget(bed.kube.api, app, 3, 4)

    expect(await compare()).toMatchObject({ certainBlocks: ['default/web'], blocks: ['default/web'] })
  })
})

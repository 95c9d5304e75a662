import { failure } from '../../api/failures.ts'
import type { Healthy, VerifyJob } from '../../api/verify-activities.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import { isRecreated, keepCordoned } from '../../core/marks/outcome.ts'
import { refuseAnotherMachine } from '../../core/marks/transition.ts'
import { takesDown } from '../../core/model/batch.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { VerifiedOffer } from '../../core/model/offer.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { sayStarting } from '../../core/monitoring/restart-waits.ts'
import { patienceSeconds } from '../../core/offer/other-causes.ts'
import { renamedNode, rootFsNotGrown } from '../../core/safety/verify.ts'
import { isUpToDate } from '../../core/strategies/rules.ts'
import { isTemporary } from '../../ports/errors.ts'
import type { Kept } from '../../ports/watching.ts'
import { changeNode, unlessRefused, writerOf } from '../node/change-node.ts'
import { joinedNode } from '../node/my-node.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { type Seen, timeLimit, waitFor } from '../run/wait.ts'
import { checkSizeLabels, kubeletAdvice } from './after-resize.ts'
import { checkOffer } from './check-offer.ts'
import { CheckWithPod } from './check-with-pod.ts'
import { kubeletReport, watchRenewal } from './kubelet-report.ts'
import { checkEarlierFailure, checkNode, needsNode } from './node-checks.ts'

/**
 * The verification of every strategy. Waits until the machine and its node pass all checks, and keep passing them for
 * `verify.settle` (CKS-18).
 */
export const verifyHealth = defineStep<'verifyHealth'>(
  { does: 'verify', refusedAs: 'VerifyFailed', logAs: 'verify', events: { failedAs: 'NoderollVerifyFailed' } },
  untilVerified,
)

export async function untilVerified(input: VerifyJob, step: Step): Promise<Healthy> {
  const { node: job, baseline, limits, settings } = input
  const { cluster, machines } = step.connections
  const { signal } = step.attempt
  const warnings = new Set<string>()
  const kubelet = kubeletReport(step, warnings)
  const podTest = new CheckWithPod(step, input)
  let machine: Machine | null = null
  let healthySince: number | null = null
  let readySince: number | null = null
  let excuses: readonly string[] = []
  let offer: VerifiedOffer | undefined
  let pods: Kept<PodRecord> | null = null
  let wake: () => void = () => undefined
  /** Of the last check that had an answer. */
  let advice: readonly Remedy[] = []
  const limit = timeLimit(limits.verifySeconds, 'verify.timeout', 'VerifyFailed')

  const node = await waitFor<NodeRecord | null>(step.attempt, {
    slowestSeconds: input.needsKubeletReport ? 1 : 2,
    // If the Node's name is unknown, noderoll watches all nodes. They change often, so check at most once a second.
    ...(job.node === null ? { leastSeconds: 1 } : {}),
    watch: (now) => {
      wake = now
      if (!needsNode(input)) return []
      if (job.node === null) return [cluster.watchRecentNodes(now)]
      return [
        cluster.watchNode(job.node, now),
        ...(input.needsKubeletReport ? [watchRenewal(step, job.node, now)] : []),
      ]
    },
    partlyWatched: job.type !== 'worker',
    limit: { ...limit, fail: (why, remedies = advice, checks) => limit.fail(why, remedies, checks) },
    look,
  }).finally(() => Promise.all([pods?.close(), podTest.close()]))
  if (node === null) return { warnings: [...warnings], node: null }
  const tested = await podTest.end(node)
  await checkRootFs(node)
  const { labels, warning } = await checkSizeLabels(step, input, machine, node)
  if (warning !== undefined) warnings.add(warning)
  const { name, bootId, kernel } = node
  const verified = `The node is Ready, and its machine has the configured settings (boot id ${bootId ?? 'unknown'})`
  step.tell(node, normal('NoderollVerified', verified))
  return {
    warnings: [...warnings, ...excuses, ...tested.warnings],
    ...(tested.test && { test: tested.test }),
    node: { name, bootId, ...(labels && { labels }) },
    ...(offer && { offer }),
    ...(kernel && { kernel }),
  }

  async function look(): Promise<Seen<NodeRecord | null>> {
    // Providers limit the reads of one machine. So read a machine that was right again only for the final verdict.
    const readsMachine = !isMachineRight() || (healthySince === null && isLate())
    if (readsMachine) machine = await machines.get(job.machineId, signal)
    // If `check` throws, `healthySince` stays null, so the wait of `settleSeconds` starts again.
    const before = healthySince
    healthySince = null
    const checked = await check().catch((error: unknown): Seen<never> => {
      const shown = whileStarting()
      if (shown === null || !isTemporary(error)) throw error
      return { why: [error.message], shown }
    })
    if ('why' in checked) return checked
    healthySince = before ?? performance.now()
    const untested = await podTest.whyNot(checked.done)
    if (untested !== null) return untested
    const leftMs = limits.settleSeconds * 1000 - (performance.now() - healthySince)
    if (leftMs > 0)
      return { why: [`the node must stay healthy for ${limits.settleSeconds} s (verify.settle)`], againMs: leftMs }
    if (readsMachine) return checked
    machine = null
    return look()
  }

  /** The only API server may run on this machine. */
  function whileStarting(): string | null {
    const mayStart = job.type !== 'worker' && takesDown(job) && readySince === null
    return mayStart ? sayStarting(step.attempt.sinceScheduledMs()) : null
  }

  function isLate(): boolean {
    return step.attempt.sinceScheduledMs() >= limits.verifySeconds * 1000
  }

  function isMachineRight(): boolean {
    return machine !== null && isUpToDate(machine, settings)
  }

  async function check(): Promise<Seen<NodeRecord | null>> {
    const name = await joinedNode(step, input)
    // Ask for the report first: only a Node that was read after the report shows the state after the restart.
    const report = input.needsKubeletReport && name !== null ? await kubelet(name) : null
    const found = name === null ? null : await cluster.node(name, signal)
    const node = found === null ? null : await podTest.cordonIfNew(await cordonAgain(found))
    const { why, remedies, isSilent } = await checkNode(step, input, machine, node)
    advice = [...kubeletAdvice(input, machine, node), ...remedies]
    if (why.length > 0) await mustNotBeRenamed(node)
    else if (node !== null) why.push(...(await whyOfferIsLacking(node)))
    if (why.length === 0 && node !== null) why.push(...(await checkEarlierFailure(step, input, node)))
    const shown = isSilent ? whileStarting() : null
    if (report !== null && 'why' in report) return why.length === 0 ? report : { why: [...why, ...report.why], shown }
    return why.length === 0 ? { done: node } : { why, shown }
  }

  async function whyOfferIsLacking(node: NodeRecord): Promise<readonly string[]> {
    readySince ??= performance.now()
    const hasWaited = isLate() || performance.now() - readySince >= patienceSeconds(limits.verifySeconds) * 1000
    const now = { node, machine, pods: await (pods?.current(signal) ?? cluster.podsOn(node.name, signal)) }
    const { why, remedies = [], warnings: found, verified } = await checkOffer(step, input, now, hasWaited)
    advice = remedies
    excuses = found
    offer = verified
    // Start a watch only if something is missing. Usually, all pods are ready at the first check.
    if (why.length > 0) pods ??= cluster.keepPodsOn(node.name, () => wake())
    return why
  }

  /** Throws if the machine joined the cluster under a new name, because the old Node would never be Ready. */
  async function mustNotBeRenamed(node: NodeRecord | null): Promise<void> {
    const hasBooted = node !== null && node.bootId !== null && node.bootId !== baseline.bootId
    if (job.node === null || hasBooted) return
    const renamed = renamedNode(await cluster.recentNodes(signal), job, baseline.systemUuid ?? null)
    if (renamed === null) return
    const found = `the machine joined the cluster under a new node name, ${renamed.name}`
    const fix = `Find out why the host name changed, delete the Node ${job.node}, then start the rollout again`
    throw failure('VerifyFailed', `${found}. ${fix}`)
  }

  async function cordonAgain(node: NodeRecord): Promise<NodeRecord> {
    const another = refuseAnotherMachine(node, job)
    if (another !== null) throw failure('VerifyFailed', another.why)
    if (isRecreated(node, baseline))
      warnings.add(`the Node ${node.name} was deleted and created again while its machine was off`)
    const decide = (now: NodeRecord) => unlessRefused(keepCordoned(now, input, writerOf(step)))
    if (decide(node).kind !== 'change') return node
    return (await changeNode(step, node.name, decide, node))?.node ?? node
  }

  async function checkRootFs(node: NodeRecord): Promise<void> {
    const warning = rootFsNotGrown(node, job, baseline)
    if (warning === null) return
    warnings.add(warning)
    await cluster.nodeEvent(node, 'Warning', 'RootFsNotGrown', warning)
  }
}

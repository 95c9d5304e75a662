import type { FirstTestJob } from '../../api/verify-activities.js'
import { attemptAnnotation, MARK_KEYS } from '../../core/marks/marks.js'
import type { NodeRecord } from '../../core/model/node.js'
import {
  type ClusterDns,
  type NodeTest,
  POD_CHECKS,
  type TestPodSettings,
  type TestPodState,
} from '../../core/model/test-pod.js'
import {
  nameToLose,
  notTested,
  runsLinux,
  TEST_POD_SECONDS,
  testBeforeChange,
  whereToLook,
} from '../../core/offer/pod-checks.js'
import { changeNode } from '../node/change-node.js'
import { defineStep, type Step } from '../run/define-step.js'
import { timeLimit, waitFor } from '../run/wait.js'
import { cutOffDnsNode } from './cut-off-dns.js'
import { poll } from './poll.js'
import { readDns, TestPod } from './test-pod.js'

const DNS_START_SECONDS = 180

/** The pod runs during the drain, so its test usually takes no time. */
export const startTestPod = defineStep<'startTestPod'>(
  { does: 'start a test pod on', refusedAs: 'PreflightFailed' },
  async ({ node: job, testPod }, step) => {
    const node = await step.connections.cluster.node(job.node ?? '', step.attempt.signal)
    if (node !== null && whyUntestable(node) === null)
      await (await TestPod.on(step, testPod, node.name)).start(POD_CHECKS)
  },
)

/** Adds the checks that pass before the change to the offer in the node's mark, where a retry finds them. */
export const readTestPod = defineStep<'readTestPod'>(
  { does: 'read the test pod on', refusedAs: 'PreflightFailed' },
  async (input, step) => {
    const { node: job, token, testPod } = input
    const node = await step.connections.cluster.node(job.node ?? '', step.attempt.signal)
    if (node === null) return notTested('its Node was deleted')
    // An earlier attempt of this step, or a run before a reset, has made the test. The machine may have changed since.
    const stored = node.marks.attempt?.before?.test
    if (stored?.passed.length) return stored
    const test = await testOf(step, testPod, node, (pod) => untilDnsIsInReach(step, pod, input))
    await changeNode(step, node.name, ({ marks: { attempt } }) => {
      if (attempt?.token !== token || attempt.before === undefined) return {}
      const mark = attemptAnnotation({ ...attempt, before: { ...attempt.before, test } })
      return { change: { annotations: { [MARK_KEYS.attempt]: mark } } }
    })
    return test
  },
)

/** Returns what a new node of a group must pass. It tries two old nodes, because one may run the only DNS pod. */
export async function testOldNodes(
  step: Step,
  settings: TestPodSettings,
  nodes: readonly NodeRecord[],
): Promise<NodeTest | undefined> {
  const run = async (pod: TestPod): Promise<TestPodState> => pod.end(await pod.start(POD_CHECKS), TEST_POD_SECONDS)
  const tests = await Promise.all(nodes.slice(0, 2).map((node) => testOf(step, settings, node, run)))
  return tests.sort((a, b) => b.passed.length - a.passed.length)[0]
}

async function testOf(
  step: Step,
  settings: TestPodSettings,
  node: NodeRecord,
  run: (pod: TestPod) => Promise<TestPodState>,
): Promise<NodeTest> {
  const why = whyUntestable(node)
  if (why !== null) return notTested(why)
  const pod = await TestPod.on(step, settings, node.name)
  const state = await run(pod).finally(() => pod.remove())
  if (state.kind === 'reported') return testBeforeChange(state.passed, state.failed)
  if (state.kind === 'cannotPull')
    return notTested(`the image ${settings.image} cannot be pulled (verify.testPod.image)`)
  return notTested(state.kind === 'refused' ? state.why : `the pod did not run before the change (${state.why})`)
}

function whyUntestable(node: NodeRecord): string | null {
  if (!runsLinux(node)) return 'the test pod needs Linux'
  return node.ready === 'ready' ? null : 'the node was not Ready before the change'
}

function untilDnsIsInReach(step: Step, pod: TestPod, job: FirstTestJob): Promise<TestPodState> {
  const { testPod, waitSeconds, limits, isUndo } = job
  const mayBeCutOff = isUndo || limits.mayLose?.includes(nameToLose('pod'))
  return waitFor<TestPodState>(step.attempt, {
    slowestSeconds: 20,
    limit: timeLimit(limits.verifySeconds, 'verify.timeout', 'VerifyFailed'),
    look: async () => {
      const state = await afterDrain(step, pod, waitSeconds)
      const cutOff = mayBeCutOff ? null : await cutOffDnsNode(step, testPod, pod.place.node, state)
      if (cutOff === null) return { done: state }
      const why = `the DNS pod on the changed node ${cutOff} answers there, but pods on other nodes cannot reach it`
      return { why: [why], remedies: [whereToLook(['pod'])], checks: ['pod'] }
    },
  })
}

/** Repeats the test if the drain has been in its way: the node was full, or the DNS pod had to move. */
async function afterDrain(step: Step, pod: TestPod, seconds: number): Promise<TestPodState> {
  const first = await pod.end(await pod.state(), seconds)
  if (first.kind !== 'reported' && first.kind !== 'broken') return first
  if (first.kind === 'reported') {
    const hasReachedDns = first.passed.includes('pod') && !first.failed.includes('dns')
    const isIsolated = first.passed.length === 1 && first.failed.includes('pod')
    if (hasReachedDns || isIsolated) return first
  }
  if (!(await awaitDnsPod(step, pod.place.node)) && first.kind === 'reported') return first
  const second = await pod.end(await pod.start(POD_CHECKS), seconds)
  return first.kind === 'reported' && second.kind !== 'reported' ? first : second
}

/** True once another node has a Ready DNS pod. Waits only for a pod that is on its way. */
async function awaitDnsPod(step: Step, node: string): Promise<boolean> {
  const read = async (): Promise<ClusterDns['pods']> => (await readDns(step)).pods.filter((pod) => pod.node !== node)
  const isReady = (pods: ClusterDns['pods']): boolean => pods.some(({ address }) => address !== undefined)
  const whyWait = (pods: ClusterDns['pods']): string | false =>
    !isReady(pods) &&
    pods.some(({ ageSeconds }) => ageSeconds < DNS_START_SECONDS) &&
    'the test pod needs a Ready DNS pod on another node'
  return isReady(await poll(step.attempt, DNS_START_SECONDS, read, whyWait))
}

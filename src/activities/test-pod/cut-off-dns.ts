import type { TestPodSettings, TestPodState } from '../../core/model/test-pod.ts'
import { failedIn, isIsolated, runsLinux, TEST_POD_SECONDS } from '../../core/offer/pod-checks.ts'
import { unchangedNodes } from '../../core/workloads/surroundings.ts'
import { readFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { runningChanges } from '../workloads/changed-facts.ts'
import { readDns, TestPod } from './test-pod.ts'

/**
 * A test before the change can already fail because of it, if all DNS pods run on changed nodes. No further node would
 * then be tested. Returns such a changed node, if its DNS pod answers only there.
 */
export async function cutOffDnsNode(
  step: Step,
  settings: TestPodSettings,
  subject: string,
  state: TestPodState,
): Promise<string | null> {
  if (isIsolated(state) || !failedIn(state).includes('pod')) return null
  const [facts, all] = await Promise.all([readFacts(step, [], 'recent', 'recent'), readDns(step)])
  const unchanged = unchangedNodes(facts, runningChanges(facts))
  const ready = all.pods.filter(({ node, address }) => address !== undefined && node !== subject)
  const [server] = ready
  if (server === undefined || ready.some(({ node }) => unchanged.has(node))) return null
  const askFrom = async (node: string): Promise<TestPodState> => {
    const pod = await TestPod.on(step, settings, node, subject)
    // Without its node, the DNS pod is a target also for a pod beside it.
    const dns = { ...all, pods: [{ ...server, node: '' }] }
    return pod.end(await pod.start(['pod'], { dns }), TEST_POD_SECONDS).finally(() => pod.remove())
  }
  const third = facts.nodes.find(
    (node) => node.ready === 'ready' && runsLinux(node) && ![subject, server.node].includes(node.name),
  )
  const [beside, afar] = await Promise.all([askFrom(server.node), third ? askFrom(third.name) : state])
  const answersLocally = beside.kind === 'reported' && beside.passed.includes('pod')
  return answersLocally && failedIn(afar).includes('pod') ? server.node : null
}

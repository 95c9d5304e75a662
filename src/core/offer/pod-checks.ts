import type { Remedy } from '../findings/remedy.ts'
import type { NodeRecord } from '../model/node.ts'
import {
  type ClusterDns,
  type NodeTest,
  POD_CHECKS,
  type PodCheck,
  type Probe,
  type TestPodState,
} from '../model/test-pod.ts'

const MOST_DNS_PODS = 3
const LONGEST_REASON = 300

/** A test pod that has not ended after this time counts as one that does not start. */
export const TEST_POD_SECONDS = 30
export const NEEDS_DNS_POD: readonly PodCheck[] = ['dns', 'pod', 'mtu']

/**
 * These checks cannot pass without another one, so texts name only that. Healthy clusters often lack them: a resolver
 * does not know the registry, or the DNS pods serve no metrics.
 */
const BUILDS_ON: Readonly<Partial<Record<PodCheck, PodCheck>>> = { registry: 'resolver', mtu: 'pod' }

const FIREWALL = 'the firewall of the host'
const RESOLV_CONF = 'its /etc/resolv.conf'

const PATHS: Readonly<Record<PodCheck, { readonly name: string; readonly suspects: readonly string[] }>> = {
  start: { name: 'the start of a pod', suspects: ['the logs of the kubelet', 'the container runtime'] },
  dns: { name: 'the DNS Service', suspects: [FIREWALL, 'kube-proxy'] },
  pod: { name: 'pods on other nodes', suspects: [FIREWALL, "the network plugin's routes"] },
  mtu: {
    name: 'pods on other nodes with large packets',
    suspects: ['the MTU of the host', 'that of the network plugin'],
  },
  api: { name: "the API's Service", suspects: [FIREWALL, 'kube-proxy'] },
  resolver: { name: "the node's resolver", suspects: [FIREWALL, RESOLV_CONF] },
  registry: { name: "the registry's DNS record", suspects: [RESOLV_CONF] },
}

export function runsLinux({ labels }: NodeRecord): boolean {
  return (labels['kubernetes.io/os'] ?? 'linux') === 'linux'
}

/** Returns what a pod on `node` can try now. A DNS pod on the same node would hide a broken tunnel. */
export function probesOf(checks: readonly PodCheck[], node: string, dns: ClusterDns, image: string): Probe[] {
  const remote = dns.pods.flatMap((pod) => (pod.node === node ? [] : (pod.address ?? []))).slice(0, MOST_DNS_PODS)
  const port = dns.pods[0]?.port
  const withPort = (address: string): string =>
    port ? `${address.includes(':') ? `[${address}]` : address}:${port}` : address
  const targets: Record<PodCheck, readonly string[]> = {
    start: [],
    dns: remote.length > 0 && dns.service ? [dns.service] : [],
    pod: remote.map(withPort),
    mtu: remote,
    api: [''],
    resolver: [registryOf(image)],
    registry: [registryOf(image)],
  }
  return checks.flatMap((check) => targets[check].map((target) => ({ check, target })))
}

/** The final dot keeps the search domains out of the query. */
function registryOf(image: string): string {
  const [first = '', ...path] = image.split('/')
  const isHost = path.length > 0 && /[.:]|^localhost$/.test(first)
  return `${isHost ? first.replace(/:\d+$/, '') : 'docker.io'}.`
}

/** A check counts only if it has passed before the change. */
export function demandedChecks({ passed }: NodeTest, mayLose: readonly string[] = []): PodCheck[] {
  const mayFail = (check: PodCheck): boolean =>
    mayLose.includes(nameToLose(check)) || (check === 'mtu' && mayFail('pod'))
  return givesUpTest(mayLose) ? [] : passed.filter((check) => !mayFail(check))
}

export function givesUpTest(mayLose: readonly string[] = []): boolean {
  return mayLose.includes(nameToLose('start'))
}

/** True if the pod has run, and reached nothing. */
export function isIsolated(state: TestPodState): boolean {
  return state.kind === 'reported' && state.passed.length === 1 && state.failed.length > 0
}

/** Leaves out the checks that could not run. */
export function failedIn(state: TestPodState): readonly PodCheck[] {
  if (state.kind === 'reported') return state.failed
  return state.kind === 'refused' ? [] : ['start']
}

export function notTested(why: string): NodeTest {
  return { passed: [], gap: `not tested, because ${why.slice(0, LONGEST_REASON)}` }
}

/** Takes the checks that have not passed out of a test. */
export function without(before: NodeTest, checks: readonly PodCheck[], why: string): NodeTest {
  if (checks.includes('start')) return notTested(why)
  if (checks.length === 0) return before
  const gap = [before.gap ?? [], `not tested with ${sayPaths(checks)}, because ${why}`].flat().join(', and ')
  return { passed: before.passed.filter((check) => !checks.includes(check)), gap }
}

export function testBeforeChange(passed: readonly PodCheck[], failed: readonly PodCheck[]): NodeTest {
  const missing = POD_CHECKS.filter((check) => !passed.includes(check) && !(check in BUILDS_ON))
  const unasked = missing.filter((check) => !failed.includes(check))
  const why = unasked.includes('pod') ? 'no other node ran a DNS pod' : 'noderoll did not find it'
  const broken = missing.filter((check) => failed.includes(check))
  return without(
    without({ passed: POD_CHECKS.filter((check) => passed.includes(check)) }, unasked, why),
    broken,
    'that failed before the change',
  )
}

export function sayFaultIn(state: TestPodState): string | null {
  if (failedIn(state).length === 0) return null
  return state.kind === 'reported'
    ? `a test pod on the node cannot reach ${sayPaths(state.failed)}`
    : `the node does not run a test pod (${state.why})`
}

/** Never advise `verify.mayLose` here: it would carry a broken network to every node. */
export function whereToLook(missing: readonly PodCheck[]): Remedy {
  const named = missing.filter((check) => check !== 'mtu' || !missing.includes('pod'))
  const failed: readonly PodCheck[] = missing.includes('start') ? ['start'] : named
  const suspects = [...new Set(failed.flatMap((check) => PATHS[check].suspects))]
  return { kind: 'repair', text: `check ${sayAll(suspects, 'and')}` }
}

function sayPaths(checks: readonly PodCheck[]): string {
  const named = checks.filter((check) => !checks.some((other) => other === BUILDS_ON[check]))
  return sayAll(
    named.map((check) => PATHS[check].name),
    'or',
  )
}

function sayAll(words: readonly string[], joint: 'and' | 'or'): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${joint} ${words.at(-1)}`
}

export function nameToLose(check: PodCheck): string {
  return `test-pod/${check}`
}

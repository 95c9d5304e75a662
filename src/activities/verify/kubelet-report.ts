import { NODE_MONITOR_SECONDS } from '../../api/timing.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import type { Watching } from '../../ports/watching.ts'
import type { Step } from '../run/define-step.ts'
import { pause, type Seen } from '../run/wait.ts'

const NOT_ALLOWED =
  'noderoll may not read the Leases of nodes, so it waited for the node monitor after each restart of services. ' +
  'Apply deploy/rbac.yaml again: its Role noderoll-node-leases allows "get" on leases in kube-node-lease'

const RENEWAL_POLL_MS = 250

/** Calls `wake` at the next renewal of a Lease. It polls, because noderoll's Role allows no watch of Leases. */
export function watchRenewal({ connections, attempt: { signal } }: Step, node: string, wake: () => void): Watching {
  let isOpen = true
  const read = (): Promise<string | null> => connections.cluster.leaseRenewal(node, signal)
  const untilRenewed = async (): Promise<void> => {
    const first = await read()
    if (first === null) return
    do await pause(RENEWAL_POLL_MS, signal)
    while (isOpen && (await read()) === first)
    if (isOpen) wake()
  }
  // `kubeletReport` reads the same Lease, and handles the errors.
  untilRenewed().catch(() => undefined)
  return {
    close: () => {
      isOpen = false
    },
  }
}

/**
 * Returns a check that passes when the kubelet has renewed its Lease since the first call. A Node stays Ready for
 * almost a minute after its kubelet has lost the API server, so Ready alone proves nothing after a restart of services.
 * Without a Lease to read, the check waits until Kubernetes would have noticed a silent kubelet.
 */
export function kubeletReport(step: Step, warnings: Set<string>): (node: string) => Promise<Seen<true>> {
  const startedAt = performance.now()
  let first: string | null | undefined
  let hasReported = false
  return async (node) => {
    if (hasReported) return { done: true }
    const renewal = await unlessForbidden(step.connections.cluster.leaseRenewal(node, step.attempt.signal), () => {
      warnings.add(NOT_ALLOWED)
      return null
    })
    // Compare two values of the Lease, not a value with the time: the clock of the node may be wrong.
    first ??= renewal
    const leftMs = startedAt + NODE_MONITOR_SECONDS * 1000 - performance.now()
    hasReported = renewal === null ? leftMs <= 0 : renewal !== first
    if (hasReported) return { done: true }
    if (renewal === null) {
      const why = `noderoll cannot read the Lease of the node, so the node must stay Ready for ${NODE_MONITOR_SECONDS} s`
      return { why: [why], againMs: leftMs }
    }
    const advice = 'if this lasts longer than a minute, read its log. On the node, run: journalctl -u kubelet'
    return { why: [`the kubelet has not reported to the API server since the restart; ${advice}`] }
  }
}

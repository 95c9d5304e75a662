import { daemonSetOf } from '../drain/filters.ts'
import { type Finding, warning } from '../findings/finding.ts'
import type { PodRecord } from '../model/pods.ts'
import { sayNames } from '../text/lists.ts'
import { inShell } from '../text/shell-word.ts'

/** Unlike a deletion, this is easy to take back: kured still runs on each node that gets the label. */
const ONLY_LABELLED_NODES = JSON.stringify({ spec: { template: { spec: { nodeSelector: { kured: 'enabled' } } } } })

/** Warns of kured among the pods of the nodes that a rollout changes. kured also reboots a node that is cordoned. */
export function kuredWarnings(pods: readonly PodRecord[]): Finding[] {
  const found = pods.filter((pod) => !pod.terminating && isKured(pod))
  return [...new Set(found.flatMap((pod) => daemonSetOf(pod) ?? []))].map((daemonSet) => {
    const nodes = new Set(found.filter((pod) => daemonSetOf(pod) === daemonSet).flatMap((pod) => pod.nodeName ?? []))
    const [namespace, name] = daemonSet.split('/')
    return warning(
      'kuredRuns',
      daemonSet,
      `kured runs on ${sayNames([...nodes].sort())}, and can reboot a node during this rollout`,
      `uninstall it, or stop it with: kubectl patch ${inShell(`daemonset/${name}`)} -n ${namespace} --type merge -p '${ONLY_LABELLED_NODES}'`,
    )
  })
}

/** kured's manifest sets the label `name`. Its Helm chart sets one of the others, and names the DaemonSet RELEASE-kured. */
function isKured({ labels, controller }: PodRecord): boolean {
  const names = [labels.name, labels.app, labels['app.kubernetes.io/name']]
  return names.includes('kured') || /(^|-)kured$/.test(controller?.name ?? '')
}

import type { Work } from '../choice/work.ts'
import { type Finding, warning } from '../findings/finding.ts'
import { takesDown } from '../model/batch.ts'
import { sayNames } from '../text/lists.ts'

const CONTROL_LABEL = 'node.kubernetes.io/microk8s-controlplane'

/** MicroK8s runs dqlite instead of etcd. So the checks for control nodes would block a healthy cluster. */
export function microK8sWarnings(works: readonly Pick<Work, 'how' | 'member'>[]): Finding[] {
  const nodes = works
    .filter(takesDown)
    .flatMap(({ member: { node } }) => (node && CONTROL_LABEL in node.labels ? node.name : []))
  if (nodes.length === 0) return []
  const names = sayNames(nodes.sort())
  return [
    warning(
      'uncheckedQuorum',
      names,
      `noderoll takes down control nodes of MicroK8s (${names}), and does not check their quorum`,
      'Roll one at a time, and only while all others are Ready. With fewer than three, expect an outage of the API',
    ),
  ]
}

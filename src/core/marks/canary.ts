import type { NodeChange, NodeRecord } from '../model/node.ts'
import { additions, priors } from './additions.ts'

/** Lists the annotations that protect a canary, as `KEY=EARLIER VALUE`, or as `KEY` if the node had none. */
export const CANARY_MARK = 'noderoll.io/canary'

type Carries = Pick<NodeRecord, 'labels' | 'annotations'>

/** A changed node is often almost empty, so an autoscaler would delete it during its soak. Null if it is protected. */
export function protectCanaryChange(node: Carries): NodeChange | null {
  const { added, values } = additions(node, { labels: {}, annotations: earlierValues(node) })
  if (Object.keys(values.annotations).length === 0) return null
  const entries = Object.entries(added.annotations).map(([key, value]) => (value === null ? key : `${key}=${value}`))
  return { annotations: { ...values.annotations, [CANARY_MARK]: entries.join() } }
}

/** A value that another client has written since then stays. */
export function releaseCanaryChange(node: Carries): NodeChange | null {
  if (node.annotations[CANARY_MARK] === undefined) return null
  const { annotations } = priors(node, { labels: {}, annotations: earlierValues(node) })
  return { annotations: { ...annotations, [CANARY_MARK]: null } }
}

function earlierValues({ annotations }: Carries): Record<string, string | null> {
  const entries = annotations[CANARY_MARK]?.split(',').map((entry) => entry.split('=')) ?? []
  return Object.fromEntries(entries.map(([key, value = null]) => [key, value]))
}

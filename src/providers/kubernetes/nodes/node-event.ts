import { randomUUID } from 'node:crypto'
import type { NodeRecord } from '../../../core/model/node.ts'
import { printableLine } from '../../../core/text/printable.ts'
import type { Call } from '../client/call.ts'

/** Nodes have no namespace. The API server accepts events about such objects only in the namespace `default`. */
const NAMESPACE = 'default'
/** Maximum length of a message, in characters. The API server refuses longer messages. */
const LONGEST_MESSAGE = 1024

export function nodeEventCall(
  { name, uid }: Pick<NodeRecord, 'name' | 'uid'>,
  type: 'Normal' | 'Warning',
  reason: string,
  text: string,
): Call {
  const message = printableLine(text)
  const now = new Date().toISOString()
  return {
    doing: `record an event on node ${name}`,
    method: 'POST',
    path: `/api/v1/namespaces/${NAMESPACE}/events`,
    body: {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: `noderoll-${randomUUID()}`, namespace: NAMESPACE },
      involvedObject: { apiVersion: 'v1', kind: 'Node', name, uid },
      type,
      reason,
      message: message.length > LONGEST_MESSAGE ? `${message.slice(0, LONGEST_MESSAGE - 1)}…` : message,
      source: { component: 'noderoll' },
      reportingComponent: 'noderoll',
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    },
  }
}

import type { Hold } from '../model/hold.ts'
import type { PassedSoak, SteeringState } from '../model/steering-state.ts'
import { positionIn } from '../steering/stages.ts'
import { counted, sayNames } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'

/** Tells the approver what comes next, and what the stage before it has shown. */
export function approvalRequest(state: SteeringState, pool: string): Pick<Hold, 'warning' | 'details'> {
  const { index, lastSoak } = positionIn(state, pool)
  const soak = lastSoak?.stage === index - 1 ? lastSoak : undefined
  const { next } = state
  const details = next
    ? [`it changes ${counted(next.count, 'node')}, first ${sayNames(next.names)}: ${next.change}`]
    : []
  if (index === 0) return { details }
  if (soak === undefined) return { details: [...details, `no soak has observed stage ${index}`] }
  const warning = `no pod ran on ${sayNodes(soak)} during the soak of stage ${index}, so it proves little`
  return { ...(soak.wasEmpty && { warning }), details: [...details, saySoak(soak)] }
}

function saySoak(soak: PassedSoak): string {
  const { stage, seconds, pods, workloads, gates } = soak
  const of = workloads.length === 0 ? '' : ` of ${sayNames(workloads, 3, soak.workloadCount)}`
  const ran = pods === 0 ? '' : `, with ${counted(pods, 'Ready pod')}${of}`
  const passed = gates.length === 0 ? '' : `, and these gates passed: ${sayNames(gates)}`
  const restarts = soak.restarts ? `; ${soak.restarts}` : ''
  return `the soak of stage ${stage + 1} observed ${sayNodes(soak)} for ${sayTimeSpan(seconds)}${ran}${passed}${restarts}`
}

function sayNodes({ nodes, nodeCount }: PassedSoak): string {
  return sayNames(nodes, 3, nodeCount) || 'the changed nodes'
}

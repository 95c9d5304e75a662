// The one view of a stop: its causes, the state of the nodes, and the ways out. Each output only lays it out.

import type { Remedy } from '../findings/remedy.js'
import type { Applications } from '../model/applications.js'
import { applicationLines } from '../outages/application-lines.js'
import { counted, sayNames } from '../text/lists.js'
import { rescueFirst } from './ways-out.js'

export const PODS_STAY = 'evicted pods stay on their new nodes'
const MOST_CAUSES = 10
/** A mark and an open change store only the start of a long reason. */
const COMPARED_LENGTH = 200

export interface Stop {
  readonly causes: readonly StopCause[]
  /** What else the rollout leaves behind. */
  readonly state: readonly string[]
  readonly remedies: readonly Remedy[]
}

export interface StopCause {
  readonly reason: string
  /** The state of its first node. */
  readonly state?: string
  /** Names the other nodes with the same reason and state. */
  readonly others?: string
}

interface NodeFailure {
  readonly node: string
  readonly reason: string
  readonly outcome?: string
}

/** The fields that a result and a report share. */
interface Ended {
  readonly cluster: string
  readonly failed?: readonly NodeFailure[]
  readonly done?: { readonly count: number }
  readonly undone?: unknown
  readonly applications?: Applications | undefined
  readonly change?: { readonly isUndo?: boolean | undefined } | undefined
  readonly remedies?: readonly Remedy[] | undefined
}

export function stopOf(ended: Ended): Stop {
  const { cluster, failed = [], done = { count: 0 }, undone, change, applications, remedies = [] } = ended
  const [were, stay] = done.count === 1 ? ['was', 'stays'] : ['were', 'stay']
  const state = change?.isUndo ? `rolled back before, and ${stay} so` : 'done before, and noderoll has not undone that'
  const kept = `${counted(done.count, 'node')} ${were} ${state}`
  const nodes = done.count > 0 && undone === undefined ? [kept] : []
  const hasMovedBack = applications?.failedPods?.some(({ movedTo }) => movedTo !== undefined)
  const causes = causesOf(failed, cluster).map((one) =>
    hasMovedBack && one.state ? { ...one, state: one.state.replace(`; ${PODS_STAY}`, '') } : one,
  )
  return { causes, state: [...applicationLines(applications), ...nodes], remedies: rescueFirst(applications, remedies) }
}

/** Joins the failures that differ only in the name of their node. */
export function causesOf(failed: readonly NodeFailure[], cluster: string): StopCause[] {
  const alike = new Map<string, [NodeFailure, ...NodeFailure[]]>()
  for (const one of failed) {
    const key = JSON.stringify(`${one.reason}\n${one.outcome}`.split(one.node))
    const earlier = alike.get(key)
    alike.set(key, earlier ? [...earlier, one] : [one])
  }
  const groups = [...alike.values()]
  const causes = groups.slice(0, MOST_CAUSES).map(([{ node, reason, outcome }, ...others]) => ({
    reason: withNode(node, reason, cluster).replace(/[.\s]+$/, ''),
    ...(outcome !== undefined && { state: outcome }),
    ...(others.length > 0 && { others: `The same for ${namesOf(others)}` }),
  }))
  const rest = groups.slice(MOST_CAUSES).flat()
  return rest.length === 0 ? causes : [...causes, { reason: `${namesOf(rest)} failed for other reasons` }]
}

function namesOf(failed: readonly NodeFailure[]): string {
  return sayNames(
    failed.map(({ node }) => node),
    MOST_CAUSES,
  )
}

/** A step of the whole rollout has the cluster as its node. */
export function withNode(node: string, reason: string, cluster: string): string {
  return node === cluster || reason.includes(node) ? reason : `${node}: ${reason}`
}

export function causeLines({ reason, state, others }: StopCause): string[] {
  return [reason, state && `State: ${state}`, others].flatMap((line) => line ?? [])
}

/** For a place that has only one line. */
export function sayCause(cause: StopCause): string {
  return causeLines(cause).join('. ')
}

/** True if the text already gives this reason. */
export function repeats(text: string, reason: string): boolean {
  return text.includes(reason.replace(/[.\s]+$/, '').slice(0, COMPARED_LENGTH))
}

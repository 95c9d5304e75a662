import type { NodeRecord } from '../model/node.ts'
import type { PodCheck, TestPodState } from '../model/test-pod.ts'
import { patienceSeconds } from './other-causes.ts'
import { failedIn } from './pod-checks.ts'

/** Some networks need minutes after a boot. */
const UNDO_SECONDS = 180
/** Enough for two more pods. */
const LAST_SECONDS = 120

/** A test after the change, in which some checks have not passed. */
export interface IncompleteTest {
  readonly node: NodeRecord
  readonly state: TestPodState
  /** The checks that have failed in this verification, and not passed since. */
  readonly broken: readonly PodCheck[]
  readonly waitedSeconds: number
  readonly verifySeconds: number
  readonly leftSeconds: number
  readonly isUndo: boolean
  /** True if a pod can run only on this node. It may be the DNS pod or the nodes' resolver, or serve a webhook. */
  readonly isAwaited: boolean
  readonly isOnlyNode: boolean
}

/** What the same checks do on other nodes. `unknown`: no other node can tell. */
export type Elsewhere = 'passes' | 'fails' | 'unknown'

export type Excuse = { readonly kind: 'none' | 'compare' } | { readonly kind: 'excused'; readonly why: string }

const NONE: Excuse = { kind: 'none' }

/** Decides whether the node may return to service all the same. After `compare`, ask again with `elsewhere`. */
export function excuseFor(incomplete: IncompleteTest, elsewhere: Elsewhere | undefined): Excuse {
  const { node, state, broken, waitedSeconds, verifySeconds, leftSeconds, isUndo } = incomplete
  const isNearlyOver = leftSeconds <= Math.min(LAST_SECONDS, verifySeconds / 2)
  if (isUndo && (waitedSeconds >= UNDO_SECONDS || isNearlyOver)) return excused('this is an undo')
  const failed = failedIn(state)
  const hidesFault = broken.some((check) => !failed.includes(check))
  if (hidesFault) return NONE
  const hasWaited = waitedSeconds >= patienceSeconds(verifySeconds) || isNearlyOver
  if (state.kind === 'cannotPull') return excuseForPull(elsewhere, hasWaited)
  const hasFailedBefore = node.marks.failure?.step === 'verify'
  if (!hasWaited || (hasFailedBefore && !mayNeedUncordon(incomplete))) return NONE
  if (failed.length > 0) return excuseForFault(incomplete, elsewhere)
  return mayPassUntested(incomplete, isNearlyOver) ? excused(obstacleIn(state)) : NONE
}

/** True if the test may fail only because the nodes' resolver, or the server of a webhook, waits for this node. */
export function mayNeedUncordon({ state, isAwaited }: IncompleteTest): boolean {
  if (state.kind === 'refused') return isAwaited && state.webhook !== undefined
  const failed = failedIn(state)
  return isAwaited && failed.length > 0 && failed.every((check) => check === 'resolver' || check === 'registry')
}

/** The API server of a control node calls webhooks through that node's network. So its refusal can be the fault. */
export function mayRefuseForFault({ node, state }: IncompleteTest): boolean {
  return node.controlPlane && state.kind === 'refused'
}

function mayPassUntested(incomplete: IncompleteTest, isNearlyOver: boolean): boolean {
  const { state, isAwaited, isOnlyNode } = incomplete
  if (!mayRefuseForFault(incomplete)) return isAwaited || isNearlyOver
  // A Service without pods rejects a call at once. A blocked overlay loses it.
  const mayBeCutOff = !isOnlyNode && state.kind === 'refused' && state.webhook === 'silent'
  return isAwaited && !mayBeCutOff
}

function excuseForFault(incomplete: IncompleteTest, elsewhere: Elsewhere | undefined): Excuse {
  if (elsewhere === undefined) return { kind: 'compare' }
  if (elsewhere === 'passes') return NONE
  if (mayNeedUncordon(incomplete)) return excused('the resolver may be a pod that waits for this node')
  return elsewhere === 'fails' ? excused('that also fails on unchanged nodes') : NONE
}

/** In an air gap, each new disk can lack the image. So this comparison does not wait. */
function excuseForPull(elsewhere: Elsewhere | undefined, hasWaited: boolean): Excuse {
  if (elsewhere === undefined) return { kind: 'compare' }
  if (elsewhere === 'fails') return excused('other nodes cannot pull the image either')
  return elsewhere !== 'passes' && hasWaited ? excused('no other node can try the image') : NONE
}

/** Returns why a check could not run. */
export function obstacleIn(state: TestPodState): string {
  return 'why' in state ? state.why : 'no other node has a Ready DNS pod'
}

function excused(why: string): Excuse {
  return { kind: 'excused', why }
}

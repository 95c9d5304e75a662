import type { WorkflowCall } from '../findings/reader.ts'
import { type Remedy, risky } from '../findings/remedy.ts'
import type { Change } from '../model/change.ts'

export const UNDO_ROLLOUT: WorkflowCall = { type: 'clusterRollout', fields: { undo: true } }

export const UNDO: Remedy = {
  kind: 'undo',
  text: 'go back to the last good settings',
  label: 'Go back',
  command: ['noderoll', 'undo', '--file', 'SPEC'],
  workflow: UNDO_ROLLOUT,
}

export function acceptRemedy(cluster: string, id: string): Remedy {
  return risky('accept', {
    text: 'accept the failure',
    command: ['noderoll', 'accept', cluster, id, '--reason', 'TEXT'],
    workflow: { type: 'acceptFailure', fields: { id, by: 'NAME', reason: 'TEXT' } },
    risk: 'it stays broken, and can spread',
  })
}

/** The account of a drain has its own. */
export function needsNoWayBack({ isUndone, kind }: Change): boolean {
  return isUndone || kind === 'drain'
}

import type { Remedy } from '../findings/remedy.js'
import { withRisk } from '../findings/remedy.js'
import type { PodRecord } from '../model/pods.js'
import { operatorKind } from './operator-budgets.js'

export function mayHoldData({ claims, controller }: PodRecord): boolean {
  return claims.length > 0 || controller?.kind === 'StatefulSet' || operatorKind(controller) !== null
}

/** For a remedy that lets more pods with data stop at once. */
export function withDataWarning(remedy: Remedy): Remedy {
  const { kind, risk } = remedy
  return kind === 'relax' && risk !== undefined ? withRisk(remedy, `${risk}, and data can be lost`) : remedy
}

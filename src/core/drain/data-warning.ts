import type { Remedy } from '../findings/remedy.ts'
import { withRisk } from '../findings/remedy.ts'
import type { PodRecord } from '../model/pods.ts'
import { operatorKind } from './operator-budgets.ts'

export function mayHoldData({ claims, controller }: PodRecord): boolean {
  return claims.length > 0 || controller?.kind === 'StatefulSet' || operatorKind(controller) !== null
}

/** For a remedy that lets more pods with data stop at once. */
export function withDataWarning(remedy: Remedy): Remedy {
  const { kind, risk } = remedy
  return kind === 'relax' && risk !== undefined ? withRisk(remedy, `${risk}, and data can be lost`) : remedy
}

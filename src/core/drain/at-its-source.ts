import { type Remedy, withClause } from '../findings/remedy.ts'

/** Flux and Argo CD revert a `kubectl patch`, and the next upgrade with Helm 4 fails with a conflict. */
export function atItsSource(remedy: Remedy): Remedy {
  if (remedy.command === undefined) return remedy
  return withClause(remedy, 'in Helm or Git if it is managed there')
}

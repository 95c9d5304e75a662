import type { Remedy } from '../findings/remedy.js'

/** Flux and Argo CD revert a `kubectl patch`, and the next upgrade with Helm 4 fails with a conflict. */
export function atItsSource(remedy: Remedy): Remedy {
  if (remedy.command === undefined) return remedy
  return { ...remedy, text: `${remedy.text}, in Helm or Git if it is managed there` }
}

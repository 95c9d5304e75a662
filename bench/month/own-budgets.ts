import { DisruptionController } from '../../simulation/kubernetes/controllers/disruption-controller.ts'
import { BUDGETS } from '../../simulation/kubernetes/kinds/budget.ts'
import { PODS } from '../../simulation/kubernetes/kinds/pod.ts'
import { type Change, keyOfObject } from '../../simulation/kubernetes/objects/store.ts'

/**
 * The simulation recounts all PDBs after each change of a pod, which is too slow for thousands of pods.
 * In this benchmark, each PDB has the name of its app, and no app scales.
 */
export function recountOnlyOwnBudgets(): void {
  DisruptionController.prototype.keysOf = ({ resource, object }: Change): string[] => {
    if (resource === BUDGETS) return [keyOfObject(object)]
    return resource === PODS ? [`${object.metadata.namespace}/${object.metadata.labels?.app}`] : []
  }
}

import { type ArmOperation, type ArmState, keyOf } from '../arm-state.ts'
import { type InstanceVm, instancesOf } from './instances.ts'
import { type InstanceModel, modelProperties, type NewScaleSet, newScaleSet } from './new-scale-set.ts'
import { NO_REQUEST, type ScaleSetOperations } from './scale-set-operations.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

/**
 * Reads and changes scale sets without HTTP requests, so the request log does not contain the changes. Tests use it to
 * simulate another client of Azure, such as an administrator.
 */
export class ScaleSets {
  readonly #state: ArmState
  readonly #operations: ScaleSetOperations
  readonly #finish: (operation: string) => void

  constructor(state: ArmState, operations: ScaleSetOperations, finish: (operation: string) => void) {
    this.#state = state
    this.#operations = operations
    this.#finish = finish
  }

  /** Adds a scale set. Its instances are running immediately. */
  add(wanted: NewScaleSet): ArmScaleSet {
    const set = newScaleSet({ ...wanted, capacity: 0 })
    this.#state.scaleSets[keyOf(set.resourceGroup, set.name)] = set
    this.#finishAll(this.#operations.update(set, { capacity: wanted.capacity }, NO_REQUEST))
    return set
  }

  /** Finds a scale set by name. Throws if it does not exist. */
  get(name: string): ArmScaleSet {
    const found = Object.values(this.#state.scaleSets).find((set) => set.name === name)
    if (found === undefined) throw new Error(`The simulated ARM API has no scale set ${name}`)
    return found
  }

  /** Returns all instances, including those that Azure is creating or deleting. */
  instances(name: string): InstanceVm[] {
    return instancesOf(this.#state, this.get(name))
  }

  /** Changes the capacity or the model. The change takes as long as a change by an HTTP request. */
  change(name: string, { size, tags, ...model }: Partial<InstanceModel> & { readonly capacity?: number }): void {
    const { capacity } = model
    this.#operations.update(
      this.get(name),
      {
        ...(capacity === undefined ? {} : { capacity }),
        ...(size === undefined ? {} : { size }),
        ...(tags === undefined ? {} : { tags }),
        properties: modelProperties(model),
      },
      NO_REQUEST,
    )
  }

  /** Deletes instances by id, and lowers the capacity by their number. */
  deleteInstances(name: string, ids: readonly number[]): void {
    const chosen = this.instances(name).filter(({ instance }) => ids.includes(instance.id))
    this.#operations.deleteInstances(this.get(name), chosen, NO_REQUEST)
  }

  /**
   * Ends an operation and its operations on single instances now. During the loop, `parts` can get new operations,
   * which delete the extra instances.
   */
  #finishAll(operation: ArmOperation): void {
    const { change } = operation
    if (change.kind === 'scaleSet') for (const part of change.parts) this.#finish(part)
    this.#finish(operation.id)
  }
}

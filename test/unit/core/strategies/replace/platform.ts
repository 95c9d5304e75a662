import type { Member } from '../../../../../src/core/model/member.ts'
import type { GroupState } from '../../../../../src/core/strategies/replace/group-record.ts'
import { aWorker, CORDONED_BY_US } from '../../../../support/builders.ts'

/** How a simulated platform behaves. */
export interface Behaviour {
  /** True if an autoscaler replaces deleted machines, until the wanted number of machines exists. */
  readonly restores: boolean
  /** True if the capacity drops only at the end of a deletion. */
  readonly lowersLate: boolean
  /** True if the platform reports operations in progress. Until they are complete, it reports the old capacity. */
  readonly showsOperations: boolean
  /** For each new machine: whether it becomes Ready, never becomes Ready, or cannot be created. */
  readonly creations: readonly ('works' | 'broken' | 'impossible')[]
}

interface Instance {
  readonly id: number
  readonly isOld: boolean
  state: 'creating' | 'ready' | 'broken' | 'deleting'
  isCordoned: boolean
  isDrained: boolean
}

/** A small model of a scale set, with other clients that change its capacity. */
export class Platform {
  /** The capacity that the other clients want. */
  wanted: number
  /** Rules that noderoll has broken. */
  readonly wrongs: string[] = []
  private capacity: number
  private version = 0
  private instances: Instance[]
  private created = 0
  private impossible = 0
  /** The capacity before the last deletion, while the platform still reports it. */
  private outdated: number | null = null
  private beforeWrite: number
  private readonly behaviour: Behaviour

  constructor(old: number, spares: number, behaviour: Behaviour) {
    this.behaviour = behaviour
    this.wanted = old
    this.capacity = old + spares
    this.beforeWrite = this.capacity
    this.instances = Array.from({ length: old + spares }, (_, id) => ({
      ...{ id, isOld: id < old, state: 'ready' as const },
      ...{ isCordoned: false, isDrained: false },
    }))
  }

  /** The capacity after all current deletions are complete. */
  get target(): number {
    return this.capacity - (this.behaviour.lowersLate ? this.in('deleting').length : 0)
  }

  get members(): Member[] {
    return this.instances.map((instance) =>
      aWorker(idOf(instance), {
        machine: { id: idOf(instance), operation: instance.state === 'deleting' ? 'deleting' : null },
        node:
          instance.state === 'creating'
            ? null
            : {
                ready: instance.state === 'broken' ? 'notReady' : 'ready',
                unschedulable: instance.isCordoned,
                ...(instance.isCordoned ? { marks: CORDONED_BY_US } : {}),
              },
      }),
    )
  }

  get old(): string[] {
    return this.instances.filter(({ isOld }) => isOld).map(idOf)
  }

  get ready(): string[] {
    return this.in('ready')
      .filter(({ isCordoned }) => !isCordoned)
      .map(idOf)
  }

  read(): GroupState {
    const isBusy = this.in('creating', 'deleting').length > 0 && this.behaviour.showsOperations
    return {
      capacity: isBusy ? this.beforeWrite : (this.outdated ?? this.capacity),
      version: `${this.version}`,
      operation: isBusy ? 'Updating' : null,
      machineIds: this.instances.map(idOf),
      protectedIds: [],
    }
  }

  /** Changes the capacity for noderoll. Returns false if `version` is outdated. */
  setCapacity(version: string, capacity: number): boolean {
    if (version !== `${this.version}`) return false
    const before = this.instances.length
    this.write(capacity)
    if (this.instances.length < before) this.wrongs.push('noderoll let the platform choose which machine to delete')
    return true
  }

  /** Changes the capacity by this number, as another client would. */
  change(by: number): void {
    const before = this.target
    const after = before + by
    // A change towards `wanted` reverts a change by noderoll, so it does not affect `wanted`.
    if (by > 0) this.wanted += Math.max(0, after - Math.max(before, this.wanted))
    else this.wanted -= Math.max(0, Math.min(before, this.wanted) - after)
    this.write(this.capacity + by)
  }

  remove(id: string): void {
    const instance = this.find(id)
    if (instance === undefined || instance.state === 'deleting') return
    if (!instance.isDrained) this.wrongs.push(`noderoll deleted ${id} without a drain`)
    instance.state = 'deleting'
    if (!this.behaviour.lowersLate) this.lower()
  }

  isDeleting(id: string): boolean {
    return this.find(id)?.state === 'deleting'
  }

  cordon(id: string, isCordoned: boolean): void {
    const instance = this.find(id)
    if (instance !== undefined) instance.isCordoned = isCordoned
  }

  drain(id: string): void {
    const instance = this.find(id)
    if (instance !== undefined) instance.isDrained = instance.isCordoned
  }

  break(id: string): void {
    const instance = this.find(id)
    if (instance?.state === 'ready') instance.state = 'broken'
  }

  /** Performs one pending step of the platform, such as the end of a deletion. `choice` selects the step. */
  turn(choice: number): void {
    const events = this.events()
    events[choice % events.length]?.()
  }

  private events(): (() => void)[] {
    const { restores } = this.behaviour
    return [
      ...this.in('creating').map((instance) => () => {
        instance.state = this.fateOf(instance.id) === 'broken' ? 'broken' : 'ready'
      }),
      ...this.in('deleting').map((instance) => () => {
        this.instances = this.instances.filter((one) => one !== instance)
        if (this.behaviour.lowersLate) this.lower()
      }),
      ...(this.outdated === null ? [] : [() => this.showCapacity()]),
      ...(restores && this.target < this.wanted ? [() => this.write(this.capacity + this.wanted - this.target)] : []),
    ]
  }

  private showCapacity(): void {
    this.outdated = null
  }

  private lower(): void {
    this.outdated ??= this.capacity
    this.capacity--
  }

  private write(capacity: number): void {
    this.beforeWrite = this.capacity
    this.capacity = capacity
    this.outdated = null
    this.version++
    const present = () => this.instances.length - this.in('deleting').length
    while (present() + this.impossible > this.target) {
      if (this.impossible > 0) this.impossible--
      else this.deleteOne()
    }
    while (present() + this.impossible < this.target) this.create()
  }

  private create(): void {
    const id = 100 + this.created++
    if (this.fateOf(id) === 'impossible') this.impossible++
    else this.instances.push({ id, isOld: false, state: 'creating', isCordoned: false, isDrained: false })
  }

  private fateOf(id: number): Behaviour['creations'][number] | undefined {
    const { creations } = this.behaviour
    return creations[id % creations.length]
  }

  /** The platform deletes a machine without a drain, because another client has lowered the capacity. */
  private deleteOne(): void {
    const [victim] = this.instances.filter(({ state }) => state !== 'deleting').sort((a, b) => (a.id % 7) - (b.id % 7))
    this.instances = this.instances.filter((instance) => instance !== victim)
  }

  private in(...states: Instance['state'][]): Instance[] {
    return this.instances.filter(({ state }) => states.includes(state))
  }

  private find(id: string): Instance | undefined {
    return this.instances.find((instance) => idOf(instance) === id)
  }
}

function idOf({ id }: Pick<Instance, 'id'>): string {
  return `workers/${id}`
}

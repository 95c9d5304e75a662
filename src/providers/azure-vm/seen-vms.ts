import { operationOf, powerOf } from '../azure/state.ts'
import type { AzureDisk, AzureVm } from './schema.ts'

/** The last known state of each VM. The state may be out of date, so read the VM again before a change. */
export class SeenVms {
  readonly #trustedMs: number
  readonly #vms = new Map<string, { readonly vm: AzureVm; readonly at: number }>()

  constructor(trustedMs: number) {
    this.#trustedMs = trustedMs
  }

  note(vm: AzureVm): void {
    this.#vms.set(vm.name, { vm, at: performance.now() })
  }

  get(name: string): AzureVm | undefined {
    return this.#vms.get(name)?.vm
  }

  /** `at` is in monotonic milliseconds. */
  lastRead(name: string): { readonly vm: AzureVm; readonly at: number } | undefined {
    return this.#vms.get(name)
  }

  /** Returns the recent instance view of a running VM, unless the lists of VMs and disks show any sign of a change. */
  viewIfStillRunning(listed: AzureVm, disk: AzureDisk | null): AzureVm['instanceView'] {
    const seen = this.#vms.get(listed.name)
    if (seen === undefined || performance.now() > seen.at + this.#trustedMs) return null
    const { vm } = seen
    const isIdle = operationOf(vm) === null && operationOf(listed) === null
    // The disks of a deallocated VM have the state Reserved.
    const isUnchanged = (listed.etag ?? vm.etag) === vm.etag && disk?.diskState !== 'Reserved'
    return isIdle && isUnchanged && powerOf(vm) === 'running' ? vm.instanceView : null
  }
}

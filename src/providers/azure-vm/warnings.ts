import type { SizeChange } from '../azure/quotas.ts'

/** Returns the side effects of the planned changes, such as lost data on temp disks. */
export function warningsOf(changes: readonly SizeChange[]): string[] {
  // A reboot only powers the VM off.
  if (changes.every(({ change }) => change.strategy === 'powerCycle')) return []
  const names = (of: typeof changes) => {
    const shown = of.slice(0, 5).map(({ change }) => change.machine.name)
    return `${shown.join(', ')}${of.length > shown.length ? ` and ${of.length - shown.length} more` : ''}`
  }
  const tempDisks = changes.filter(({ has }) => has?.localDisks === true)
  const control = changes.map(({ change }) => change).filter(({ type }) => type !== 'worker')
  const moved = control.filter(({ wants }) => wants.affinityGroups !== null)
  const groups = new Set(moved.flatMap(({ wants }) => wants.affinityGroups ?? []))
  return [
    `Azure releases the hardware and dynamic public IP addresses of these VMs while they are stopped: ${names(changes)}`,
    ...(tempDisks.length === 0
      ? []
      : [`Azure deletes the data on the temp disks of these VMs when they stop: ${names(tempDisks)}`]),
    ...(moved.length < 2 ? [] : [...groups]).map(
      (group) =>
        `proximity placement group ${group} puts ${moved.length} control or etcd machines into one datacentre, so they can fail together`,
    ),
  ]
}

export function sayModelStays(scaleSet: string): string {
  return `the model of scale set ${scaleSet} does not change, so its new VMs get the old settings; change the model too, or set machines.provider to azure-vmss`
}

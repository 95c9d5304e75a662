import type { Size } from './sizes.ts'

/** What a VM needs from its size. A field is null or undefined if it is unknown, or if every value fits. */
export interface SizeNeeds {
  readonly location: string
  readonly zones: readonly string[]
  readonly architecture: string | undefined
  readonly generation: string | null | undefined
  readonly controller: string | null | undefined
  readonly isInScaleSet?: boolean
  readonly osType: string | null | undefined
  /** With Windows, the new size must have a temp disk exactly if this size has one. */
  readonly tempDiskAs: Size | undefined
  readonly diskTypes: readonly string[]
  readonly dataDisks: number
  readonly interfaces: number
}

const LARGEST_OS_DISK_GIB = 4095

export function osDiskRefusals(sizeGiB: number): string[] {
  if (sizeGiB <= LARGEST_OS_DISK_GIB) return []
  return [`an OS disk can have at most ${LARGEST_OS_DISK_GIB} GiB, but rootDiskGiB is ${sizeGiB}`]
}

/** Returns why a VM or the instance of a scale set cannot have a size, one sentence each. */
export function* sizeRefusals(needs: SizeNeeds, wants: Size): Generator<string> {
  const {
    location,
    architecture,
    generation,
    controller,
    tempDiskAs: has,
    diskTypes,
    dataDisks: disks,
    interfaces,
  } = needs
  const { name, zones, restrictedZones } = wants
  const zone = needs.zones.find((one) => !zones.includes(one) || restrictedZones.includes(one))
  if (zone !== undefined && wants.restricted === null)
    yield `size ${name} is not available in zone ${zone} of ${location}, and a VM cannot move to another zone; choose another size for this pool`
  if (architecture && architecture !== wants.architecture)
    yield `size ${name} is for ${wants.architecture}, but the VM's image is for ${architecture}; choose a size for ${architecture}`
  if (generation && !wants.generations.includes(generation))
    yield `size ${name} cannot boot a generation ${generation.replace('V', '')} VM; choose another size, or move its data and replace the VM`
  if (controller && !wants.diskControllers.includes(controller))
    yield `size ${name} supports only ${wants.diskControllers.join(' and ')} disk controllers, but the VM uses ${controller}; ${controllerAdvice(needs)}`
  if (needs.osType === 'Windows' && has !== undefined && has.tempDisk !== wants.tempDisk) {
    const [one, other] = wants.tempDisk ? ['has', 'lacks'] : ['lacks', 'has']
    yield `size ${name} ${one} a local temp disk, but the current size ${has.name} ${other} one, and Azure allows this change only for Linux; choose a size that also ${other} one`
  }
  const premium = diskTypes.find((type) => type.startsWith('Premium'))
  if (premium !== undefined && !wants.premiumDisks)
    yield `size ${name} does not support the VM's ${premium} disk; choose a size for premium storage, with an s in its name`
  if (disks > wants.mostDataDisks)
    yield `size ${name} supports at most ${wants.mostDataDisks} data disks, but the VM has ${disks}; choose a larger size, or detach disks`
  if (interfaces > wants.mostNetworkInterfaces)
    yield `size ${name} supports at most ${wants.mostNetworkInterfaces} network interfaces, but the VM has ${interfaces}; choose a larger size, or remove interfaces`
}

/** Most sizes have only one kind of controller, so size and controller must change together. */
function controllerAdvice({ controller, isInScaleSet }: SizeNeeds): string {
  const fitting = `a size with ${controller}, as most sizes ${controller === 'SCSI' ? 'up to v5' : 'from v6 on'} have`
  const way = isInScaleSet ? 'a new scale set' : "a new VM, or use Microsoft's conversion (docs/azure.md#limits)"
  return `noderoll cannot change the controller. Choose ${fitting}. For this size, create ${way}`
}

import type { z } from 'zod'
import type { Size as MachineSize } from '../../core/model/machine.ts'
import type { skuAnswer } from './schema.ts'

/** One VM size in one region. */
export type Size = ReturnType<typeof sizeOf>

/** Converts the description of a VM size from Azure, which contains every number as text. */
export function sizeOf(sku: z.output<typeof skuAnswer>, location: string) {
  const capability = (name: string) => sku.capabilities?.find((one) => one.name === name)?.value ?? null
  const number = (name: string) => Number(capability(name) ?? 0)
  const isHere = (name: string | null | undefined) => name?.toLowerCase() === location.toLowerCase()
  const restrictions = (sku.restrictions ?? []).filter((one) => one.restrictionInfo?.locations?.some(isHere))
  const inRegion = restrictions.find((one) => one.type === 'Location')
  return {
    name: sku.name,
    family: (sku.family ?? '').toLowerCase(),
    /** Number of vCPUs that the VM can use. For some sizes, this is less than `cores`. */
    cpu: number('vCPUsAvailable') || number('vCPUs'),
    /** Number of vCPUs that Azure counts for the quota. */
    cores: number('vCPUs'),
    memoryMiB: Math.round(number('MemoryGB') * 1024),
    tempDisk: number('MaxResourceVolumeMB') > 0,
    /** True if the size has a temp disk or local NVMe disks. Both lose their data when Azure deallocates the VM. */
    localDisks: number('MaxResourceVolumeMB') + number('NvmeDiskSizeInMiB') > 0,
    architecture: capability('CpuArchitectureType') ?? 'x64',
    generations: listOf(capability('HyperVGenerations') ?? 'V1'),
    diskControllers: listOf(capability('DiskControllerTypes') ?? 'SCSI'),
    premiumDisks: capability('PremiumIO') === 'True',
    ephemeralOsDisk: capability('EphemeralOSDiskSupported') !== 'False',
    mostDataDisks: number('MaxDataDiskCount'),
    mostNetworkInterfaces: number('MaxNetworkInterfaces'),
    /** Availability zones that offer this size. Empty if the region has no zones. */
    zones: sku.locationInfo?.find((one) => isHere(one.location))?.zones ?? [],
    /** Azure's reason why the size is not available in the region. Null if the size is available. */
    restricted: inRegion === undefined ? null : (inRegion.reasonCode ?? 'restricted'),
    restrictedZones: restrictions
      .filter((one) => one.type === 'Zone')
      .flatMap((one) => one.restrictionInfo?.zones ?? []),
  }
}

/** `size` contains 0 for a value that is missing in Azure's list of sizes. */
export function cpuAndMemoryOf(size: Size | undefined): MachineSize {
  return { cpu: size?.cpu || null, memoryMiB: size?.memoryMiB || null }
}

function listOf(text: string): string[] {
  return text.split(',').map((one) => one.trim())
}

/** Returns the reasons why noderoll cannot use this VM size in this region. */
export function regionRefusals(offering: string, sizes: ReadonlyMap<string, Size>, location: string): string[] {
  const size = sizes.get(offering.toLowerCase())
  if (size === undefined) {
    const meant = sizes.get(`standard_${offering.toLowerCase()}`)
    return [`there is no VM size ${offering} in ${location}; ${meant ? `write ${meant.name}` : 'correct the offering'}`]
  }
  if (size.name !== offering) return [`offering ${offering} has the wrong letter case; write it as ${size.name}`]
  if (size.restricted === null) return []
  return [
    `size ${offering} is not available in ${location} (${size.restricted}); choose another size, or ask Azure support for access`,
  ]
}

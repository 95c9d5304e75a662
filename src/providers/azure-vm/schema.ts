import { z } from 'zod'
import { instanceView, reference, resource, text, texts } from '../azure/schema.ts'

const managedDisk = z.object({ id: text, storageAccountType: text }).nullish()

/** The fields of a VM that noderoll uses, in the flattened form that the Azure SDK returns. */
export const vmAnswer = z.object({
  ...resource,
  zones: texts,
  etag: text,
  priority: text,
  vmId: text,
  osProfile: z.object({ computerName: text }).nullish(),
  hardwareProfile: z.object({ vmSize: z.string() }),
  storageProfile: z.object({
    diskControllerType: text,
    osDisk: z.object({
      osType: text,
      diskSizeGB: z.number().nullish(),
      managedDisk,
      diffDiskSettings: z.object({ option: text }).nullish(),
    }),
    dataDisks: z.array(z.object({ managedDisk })).nullish(),
  }),
  networkProfile: z.object({ networkInterfaces: z.array(z.unknown()).nullish() }).nullish(),
  proximityPlacementGroup: reference,
  availabilitySet: reference,
  virtualMachineScaleSet: reference,
  host: reference,
  hostGroup: reference,
  instanceView,
})

export type AzureVm = z.output<typeof vmAnswer>

export const diskAnswer = z.object({
  ...resource,
  diskSizeGB: z.number().nullish(),
  diskState: text,
  sku: z.object({ name: text }).nullish(),
})

export type AzureDisk = z.output<typeof diskAnswer>

export const placementGroupAnswer = z.object({
  name: z.string(),
  intent: z.object({ vmSizes: texts }).nullish(),
})

export type PlacementGroup = z.output<typeof placementGroupAnswer>

export const availabilitySetAnswer = z.object({
  name: z.string(),
  virtualMachines: z.array(z.unknown()).nullish(),
  proximityPlacementGroup: reference,
})

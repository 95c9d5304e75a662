import { z } from 'zod'
import { instanceView, reference, resource, text, texts } from '../azure/schema.ts'

const managedDisk = z.object({ storageAccountType: text }).nullish()
const items = z.array(z.unknown()).nullish()
const time = z.coerce.date().nullish()

const storageProfile = z
  .object({
    /** `exactVersion` is set only for instances. The version in the model can be `latest`. */
    imageReference: z
      .object({
        id: text,
        sharedGalleryImageId: text,
        communityGalleryImageId: text,
        publisher: text,
        offer: text,
        sku: text,
        version: text,
        exactVersion: text,
      })
      .nullish(),
    osDisk: z
      .object({ osType: text, diskSizeGB: z.number().nullish(), diffDiskSettings: z.unknown().optional(), managedDisk })
      .nullish(),
    dataDisks: z.array(z.object({ managedDisk, createOption: text })).nullish(),
    diskControllerType: text,
  })
  .nullish()

export type StorageProfile = z.output<typeof storageProfile>

/** The fields that every scale set has. Scale sets with Flexible orchestration can lack the other fields. */
export const anyScaleSetAnswer = z.looseObject({
  id: text,
  etag: text,
  name: z.string(),
  tags: resource.tags,
  orchestrationMode: text,
})

/** The fields of a scale set that has a model, in the flattened form that the Azure SDK returns. */
export const scaleSetAnswer = z.object({
  ...resource,
  etag: text,
  zones: texts,
  orchestrationMode: text,
  /** `capacity` is the wanted number of instances. The scale set can have more or fewer. */
  sku: z.object({ name: z.string(), tier: text, capacity: z.number() }),
  overprovision: z.boolean().nullish(),
  upgradePolicy: z
    .object({
      mode: text,
      automaticOSUpgradePolicy: z.object({ enableAutomaticOSUpgrade: z.boolean().nullish() }).nullish(),
    })
    .nullish(),
  virtualMachineProfile: z
    .object({
      priority: text,
      timeCreated: time,
      storageProfile,
      networkProfile: z.object({ networkInterfaceConfigurations: items }).nullish(),
    })
    .nullish(),
  proximityPlacementGroup: reference,
  hostGroup: reference,
})

export type ScaleSet = z.output<typeof scaleSetAnswer>

export const instanceAnswer = z.object({
  ...resource,
  instanceId: z.string(),
  zones: texts,
  timeCreated: time,
  latestModelApplied: z.boolean().nullish(),
  sku: z.object({ name: z.string() }),
  storageProfile,
  osProfile: z.object({ computerName: text }).nullish(),
  protectionPolicy: z.object({ protectFromScaleIn: z.boolean().nullish() }).nullish(),
  instanceView,
})

export type Instance = z.output<typeof instanceAnswer>

/** Reads a VM of a Flexible scale set as an instance. Its instance id is its name. */
export const flexibleInstanceAnswer = instanceAnswer
  .omit({ instanceId: true, sku: true })
  .extend({ hardwareProfile: z.object({ vmSize: z.string() }), virtualMachineScaleSet: reference })
  .transform((vm) => ({ ...vm, instanceId: vm.name, sku: { name: vm.hardwareProfile.vmSize } }))

export function isFlexible({ orchestrationMode }: Pick<ScaleSet, 'orchestrationMode'>): boolean {
  return orchestrationMode === 'Flexible'
}

export const rollingUpgradeAnswer = z.object({ runningStatus: z.object({ code: text }).nullish() })

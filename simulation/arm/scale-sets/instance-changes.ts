import { fieldsOf } from '../arm-rules.ts'
import { type ArmState, type ArmVm, keyOf } from '../arm-state.ts'
import { imageVersionOf, osDiskOf, profileOf } from './scale-set-model.ts'
import type { InstanceChange } from './scale-set-state.ts'

/** Applies a finished change to an instance. */
export function changeInstance(state: ArmState, vm: ArmVm, change: InstanceChange): void {
  const { instance } = vm
  const set = state.scaleSets[keyOf(vm.resourceGroup, instance?.scaleSet ?? '')]
  if (instance === null || set === undefined) return
  switch (change.kind) {
    case 'updateInstance':
      instance.protection = change.protection ?? instance.protection
      vm.tags = change.tags ?? vm.tags
      return
    case 'upgradeInstance':
      if (vm.size !== set.size && vm.power === 'running') vm.upSince = Date.now()
      vm.size = set.size
      vm.tags = { ...set.tags }
      instance.modelVersion = set.modelVersion
      instance.profile = profileOf(set)
      return
    case 'reimageInstance': {
      const disk = state.disks[vm.osDisk]
      const { diskSizeGB } = osDiskOf(instance.profile)
      if (disk !== undefined && typeof diskSizeGB === 'number') disk.sizeGiB = diskSizeGB
      instance.imageVersion = imageVersionOf(fieldsOf(instance.profile.storageProfile).imageReference)
      vm.power = 'running'
      vm.upSince = Date.now()
      return
    }
  }
}

import type { ScaleSetBed } from './scale-set-bed.ts'

/** Sets a new image in the model of a scale set. All existing instances of the scale set are then out of date. */
export function useNewImage(azure: ScaleSetBed, scaleSet = 'workers'): void {
  const image = { publisher: 'Debian', offer: 'debian-13', sku: '13', version: '13.1.0' }
  azure.arm.scaleSets.change(scaleSet, { image })
}

import { describe, expect, it } from 'vitest'
import { sayDifference } from '../../../src/core/model/difference.ts'
import { BOOTSTRAP_TAG, differencesFromModel } from '../../../src/providers/azure-vmss/behind.ts'
import type { Instance, ScaleSet } from '../../../src/providers/azure-vmss/schema.ts'
import { anInstance, aScaleSet } from './scale-set-builders.ts'

type Image = NonNullable<NonNullable<Instance['storageProfile']>['imageReference']>

const GALLERY = '/subscriptions/s-1/resourceGroups/rg/providers/Microsoft.Compute/galleries/g/images'
const UBUNTU = { publisher: 'Canonical', offer: 'ubuntu-24_04-lts', sku: 'server' }

interface Row {
  readonly what: string
  readonly instance?: Partial<Instance>
  readonly scaleSet?: Partial<ScaleSet>
  readonly differences: readonly string[]
}

/** Creates a test case. The instance has the image `has`, and its scale set has the image `wants`. */
function images(what: string, has: Image, wants: Image, differences: readonly string[]): Row {
  const scaleSet = { virtualMachineProfile: { storageProfile: { imageReference: wants } } }
  return { what, instance: { storageProfile: { imageReference: has } }, scaleSet, differences }
}

const ROWS: Row[] = [
  { what: 'nothing', differences: [] },
  {
    what: 'the size',
    scaleSet: { sku: { name: 'Standard_D4s_v3', tier: 'Standard', capacity: 3 } },
    differences: ['offering Standard_D2s_v3 → Standard_D4s_v3'],
  },
  {
    what: 'the letter case of the size',
    scaleSet: { sku: { name: 'standard_d2s_V3', tier: 'Standard', capacity: 3 } },
    differences: [],
  },
  {
    what: 'the size of the OS disk',
    scaleSet: { virtualMachineProfile: { storageProfile: { osDisk: { diskSizeGB: 128 } } } },
    differences: ['root disk 64 → 128 GiB'],
  },
  { what: 'an unknown size of the OS disk', instance: { storageProfile: {} }, differences: [] },
  images(
    'the exact image version',
    { ...UBUNTU, version: 'latest', exactVersion: '24.04.1' },
    { ...UBUNTU, version: '24.04.2' },
    ['image 24.04.1 → 24.04.2'],
  ),
  images(
    'only the word latest',
    { ...UBUNTU, version: 'latest', exactVersion: '24.04.1' },
    { ...UBUNTU, version: 'latest' },
    [],
  ),
  images('only the resolved version', { ...UBUNTU, version: '24.04.1' }, { ...UBUNTU, version: 'latest' }, []),
  images('the image', { ...UBUNTU, exactVersion: '24.04.1' }, { ...UBUNTU, sku: 'minimal', version: 'latest' }, [
    'image canonical:ubuntu-24_04-lts:server 24.04.1 → canonical:ubuntu-24_04-lts:minimal latest',
  ]),
  images(
    'the version in a gallery',
    { id: `${GALLERY}/k8s/versions/1.30.1` },
    { id: `${GALLERY}/k8s/versions/1.31.0` },
    ['image 1.30.1 → 1.31.0'],
  ),
  images(
    'only the letter case of the gallery',
    { id: `${GALLERY}/k8s`.toUpperCase(), exactVersion: '1.31.0' },
    { id: `${GALLERY}/k8s/versions/1.31.0` },
    [],
  ),
  images(
    'the image in a gallery',
    { id: `${GALLERY}/k8s-130/versions/1.0.0` },
    { id: `${GALLERY}/k8s-131/versions/1.0.0` },
    ['image k8s-130 1.0.0 → k8s-131 1.0.0'],
  ),
  images('only the word Latest', { ...UBUNTU, exactVersion: '24.04.1' }, { ...UBUNTU, version: 'Latest' }, []),
  {
    what: 'the bootstrap data, although the instance shows the new tag',
    instance: { tags: { [BOOTSTRAP_TAG]: '3c4d' }, latestModelApplied: false },
    scaleSet: { tags: { [BOOTSTRAP_TAG.toUpperCase()]: '3c4d' } },
    differences: ['bootstrap data → 3c4d'],
  },
  {
    what: 'the bootstrap data, because the instance got the model after its creation',
    instance: { latestModelApplied: true, timeCreated: new Date(1) },
    scaleSet: { tags: { [BOOTSTRAP_TAG]: '3c4d' }, virtualMachineProfile: { timeCreated: new Date(2) } },
    differences: ['bootstrap data → 3c4d'],
  },
  {
    what: 'only the bootstrap tag, which a new instance lacks',
    instance: { latestModelApplied: true },
    scaleSet: { tags: { [BOOTSTRAP_TAG]: '3c4d' } },
    differences: [],
  },
  { what: 'another tag', scaleSet: { tags: { team: 'a' } }, differences: [] },
]

describe('an instance and the model of its scale set', () => {
  it.each(ROWS)('VMSS-01 are compared: they differ in $what', ({ instance, scaleSet, differences }) => {
    expect(differencesFromModel(anInstance('1', instance), aScaleSet(scaleSet)).map(sayDifference)).toEqual(differences)
  })
})

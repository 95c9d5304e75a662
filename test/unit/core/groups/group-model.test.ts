import { expect, it } from 'vitest'
import { modelChange } from '../../../../src/core/groups/group-model.ts'
import type { PoolSettings } from '../../../../src/core/model/pool.ts'
import { someSettings } from '../../../support/builders.ts'

const MODEL = { offering: 'small', rootDiskGiB: 64, imageVersion: '1.30.1' }

it.each<[string, Partial<PoolSettings>, ReturnType<typeof modelChange>]>([
  ['no settings', {}, null],
  ['the settings that the model has', { offerings: ['small'], rootDiskGiB: 64, imageVersion: '1.30.1' }, null],
  ['a list of offerings that contains the current one', { offerings: ['large', 'small'] }, null],
  ['a list without the current offering', { offerings: ['large', 'huge'] }, { offering: 'large' }],
  ['a smaller disk, which is already available', { rootDiskGiB: 50 }, null],
  ['a larger disk', { rootDiskGiB: 128 }, { rootDiskGiB: 128 }],
  ['another image version', { imageVersion: '1.31.0' }, { imageVersion: '1.31.0' }],
])('VMSS-01 changes only what is necessary in the model of a group: %s', (_, asked, expected) => {
  expect(modelChange(someSettings(asked), MODEL)).toEqual(expected)
})

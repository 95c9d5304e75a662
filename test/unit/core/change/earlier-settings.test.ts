import { expect, it } from 'vitest'
import { grouped, settingsLost } from '../../../../src/core/change/earlier-settings.ts'
import { newChange } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { dataOf, recordOf } from '../../../../src/providers/kubernetes/records/record-data.ts'
import { aRecord, someSettings } from '../../../support/builders.ts'

const WAS = { offering: 'small', rootDiskGiB: 50, affinityGroups: ['a', 'b'] }

it.each([
  [{ offerings: ['large'], rootDiskGiB: 50 }, { offerings: ['small'] }],
  [{ offerings: ['large', 'small'], rootDiskGiB: 80 }, { rootDiskGiB: 50 }],
  [{ affinityGroups: ['c'] }, { affinityGroups: ['a', 'b'] }],
  [{ affinityGroups: ['b', 'a'] }, null],
])('notes only what a machine loses for %j', (wants, lost) => {
  expect(settingsLost({ was: WAS, wants: someSettings(wants) })).toEqual(lost && someSettings(lost))
})

it('stores the way back of 5,000 machines with 50 sizes in a third of a ConfigMap', () => {
  const keys = Array.from({ length: 5_000 }, (_, at) => keyOf(`/subscriptions/all/virtualMachines/w-${at}`))
  const earlier = grouped(keys.map((key, at) => [key, someSettings({ offerings: [`Standard_D${at % 50}s_v5`] })]))
  const settings = { from: someSettings({}), to: someSettings({ offerings: ['large'] }), earlier }
  const change = { ...newChange('worker', 'settings', '2027-01-01'), settings, touched: keys }
  const lastChange = { rollout: 'r', at: '2027-01-01', pools: { worker: settings }, models: {} }

  const data = dataOf(aRecord({ changes: [change], closedChanges: [change], lastChange }), {})

  expect(Object.values(data).join('').length).toBeLessThan(2 ** 20 / 3)
  expect(recordOf(data, 'the record').lastChange).toEqual(lastChange)
})

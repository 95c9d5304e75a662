import { describe, expect, it } from 'vitest'
import { scaleSetRefusals } from '../../../src/providers/azure-vmss/refusals.ts'
import type { ScaleSet } from '../../../src/providers/azure-vmss/schema.ts'
import { aScaleSet, scaleSetId } from './scale-set-builders.ts'

const CLUSTER_API = { 'sigs.k8s.io_cluster-api-provider-azure_cluster_prod': 'owned' }

describe('a scale set whose instances Azure restarts', () => {
  it.each<{ what: string; upgradePolicy: ScaleSet['upgradePolicy']; says: RegExp | null }>([
    { what: 'the upgrade policy Manual', upgradePolicy: { mode: 'Manual' }, says: null },
    { what: 'no upgrade policy', upgradePolicy: undefined, says: null },
    { what: 'an upgrade policy without a mode', upgradePolicy: {}, says: null },
    { what: 'the policy Automatic', upgradePolicy: { mode: 'Automatic' }, says: /Automatic.*set upgradePolicy.mode/ },
    { what: 'the policy Rolling', upgradePolicy: { mode: 'Rolling' }, says: /Rolling.*set upgradePolicy.mode/ },
    {
      what: 'automatic OS upgrades',
      upgradePolicy: { mode: 'Manual', automaticOSUpgradePolicy: { enableAutomaticOSUpgrade: true } },
      says: /automatic OS upgrades.*set enableAutomaticOSUpgrade to false/,
    },
  ])('VMSS-07 is refused with the reason, but not others: $what', ({ upgradePolicy, says }) => {
    const reasons = [...scaleSetRefusals(aScaleSet({ upgradePolicy }), false)]

    expect(reasons).toEqual(says === null ? [] : [expect.stringMatching(says)])
  })
})

it.each([
  [true, [expect.stringMatching(/overprovisioning.*set overprovision to false/)]],
  [false, []],
])('VMSS-06 refuses a scale set if Azure deletes new instances itself: overprovision %s', (overprovision, expected) => {
  expect([...scaleSetRefusals(aScaleSet({ overprovision }), false)]).toEqual(expected)
})

describe('a scale set that another controller manages', () => {
  it.each<{ what: string; scaleSet: Partial<ScaleSet> }>([
    { what: 'its tags', scaleSet: { tags: { 'AKS-managed-poolName': 'nodepool1' } } },
    { what: 'its resource group', scaleSet: { id: scaleSetId('aks-pool', 'MC_prod_cluster_westeurope') } },
  ])('VMSS-10 is refused if $what show that it belongs to AKS', ({ scaleSet }) => {
    const reasons = [false, true].flatMap((managed) => [...scaleSetRefusals(aScaleSet(scaleSet), managed)])

    expect(reasons).toEqual([0, 1].map(() => expect.stringMatching(/belongs to AKS.*az aks nodepool upgrade/)))
  })

  it('VMSS-10 is refused if it belongs to Cluster API, unless the spec confirms that its replicas are externally managed', () => {
    const scaleSet = aScaleSet({ tags: CLUSTER_API })

    expect([...scaleSetRefusals(scaleSet, false)]).toEqual([
      expect.stringMatching(/Cluster API.*replicas-managed-by, and set machines.externallyManaged to true/),
    ])
    expect([...scaleSetRefusals(scaleSet, true)]).toEqual([])
  })
})

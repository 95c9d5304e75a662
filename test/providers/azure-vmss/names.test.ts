import { describe, expect, it } from 'vitest'
import { matchMachines } from '../../../src/core/cluster/membership.ts'
import { toMachine } from '../../../src/providers/azure-vmss/machine.ts'
import { aNode } from '../../support/builders.ts'
import { anInstance, aScaleSet, scaleSetId } from './scale-set-builders.ts'

const GROUP = { resourceGroup: 'rg-nodes' }

/** Instance 36 has the computer name `workers000010`, which looks like the name of instance 10. */
const MACHINES = ['10', '11', '36'].map((id) => toMachine(anInstance(id), aScaleSet(), undefined, GROUP))

describe('the names of a scale set instance', () => {
  it.each([
    { node: 'workers00000b', scaleSet: scaleSetId('workers'), instance: '11', why: 'a computer name in base 36' },
    { node: 'workers000010', scaleSet: scaleSetId('workers'), instance: '36', why: 'the number of another instance' },
    { node: 'workers00000a', scaleSet: scaleSetId('workers'), instance: '11', why: 'the name of another instance' },
    { node: 'workers_10', scaleSet: scaleSetId('workers'), instance: '11', why: 'the resource name of another one' },
    { node: 'worker-a', scaleSet: scaleSetId('workers'), instance: '11', why: 'an unrelated name' },
    { node: 'w', scaleSet: scaleSetId('Workers', 'RG-NODES'), instance: '11', why: 'ids in another letter case' },
    { node: 'w', scaleSet: scaleSetId('workers').toLowerCase(), instance: '11', why: 'ids in lower case' },
  ])(
    'VMSS-09, B22 does not matter: finds instance $instance of Node $node, which has $why',
    ({ node: name, scaleSet, instance }) => {
      const node = aNode(name, { providerId: `azure://${scaleSet}/virtualMachines/${instance}` })

      const found = matchMachines([node], MACHINES).get(name)

      expect(found?.map(({ id }) => id)).toEqual([`workers/${instance}`])
    },
  )

  it('VMSS-09, B22 finds no machine if the instance of a Node is deleted, even if a name is the same', () => {
    const node = aNode('workers00000b', { providerId: `azure://${scaleSetId('workers')}/virtualMachines/12` })

    expect(matchMachines([node], MACHINES).get('workers00000b')).toEqual([])
  })

  it('are shown in lower case, as Kubernetes writes them', () => {
    const scaleSet = aScaleSet({ name: 'Workers' })

    expect(toMachine(anInstance('11'), scaleSet, undefined, GROUP)).toMatchObject({
      id: 'workers/11',
      name: 'workers00000b',
      group: { id: 'workers' },
    })
  })
})

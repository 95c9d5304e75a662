import { expect, it } from 'vitest'
import { DemoBed, succeeded } from '../support/recipes/demo-bed.ts'

it('init, plan and run resize the VMs of the demo in CloudStack', async () => {
  const bed = await DemoBed.open(['--keep', '--provider', 'cloudstack'])
  expect(succeeded(await bed.start('noderoll init').ended)).toContain('provider cloudstack')
  await bed.edit({ pools: { worker: { offering: 'large' } } })

  succeeded(await bed.start('noderoll plan\nnoderoll run').ended)

  expect(await bed.sizes()).toEqual(['large', 'large'])
})

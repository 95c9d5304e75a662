import { expect, it } from 'vitest'
import { DemoBed, succeeded } from '../../support/recipes/demo-bed.ts'

it('init, plan and run install the release on the hosts of the demo', async () => {
  const bed = await DemoBed.open(['--keep', '--provider', 'ssh'])
  const nodesToChange = async (): Promise<number> =>
    JSON.parse(succeeded(await bed.start('noderoll plan -o json').ended)).nodeCount
  succeeded(await bed.start('noderoll init').ended)
  await bed.edit({ machines: { release: bed.worlds[0]?.example.split(' ').at(-1) } })
  expect(await nodesToChange()).toBe(2)

  succeeded(await bed.start('noderoll run').ended)

  expect(await nodesToChange()).toBe(0)
})

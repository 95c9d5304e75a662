import { expect, it } from 'vitest'
import { DemoBed } from '../support/recipes/demo-bed.js'
import { readPage } from '../support/recipes/page.js'

it('the recipe resizes the VMs of the demo, whose terminal reaches no other cluster', async () => {
  const page = readPage('../getting-started', 'Resize')
  const bed = await DemoBed.open(page.demo)

  await bed.follow(page.blocks)

  expect(await bed.sizes()).toEqual(['Standard_D4s_v5', 'Standard_D4s_v5'])
  expect(await bed.start('noderoll init --file - --kubeconfig "$REAL_KUBECONFIG"').ended).toMatchObject({
    stdout: '',
    stderr: expect.stringContaining(`${bed.elsewhere} is not part of the demo`),
  })
})

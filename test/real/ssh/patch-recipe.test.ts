import { expect, it } from 'vitest'
import { DemoBed, succeeded } from '../../support/recipes/demo-bed.ts'
import { readPage } from '../../support/recipes/page.ts'

it('the recipe patches and reboots the hosts of the demo', async () => {
  const page = readPage('patch')
  const bed = await DemoBed.open(page.demo)
  const before = await bed.bootIds()

  await bed.follow(page.recipe)

  expect(new Set([...before, ...(await bed.bootIds())]).size).toBe(4)
  const plan = succeeded(await bed.start('noderoll plan --task patch -o json').ended)
  expect(JSON.parse(plan)).toMatchObject({ nodeCount: 0, refusals: [] })
})

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { DemoBed, succeeded } from '../support/recipes/demo-bed.js'
import { readPage } from '../support/recipes/page.js'

it('the README begins with the plan that the demo prints for a blocking PDB', async () => {
  const { blocks } = readPage('../../README')
  const first = (language: string): string => blocks.find((block) => block.language === language)?.text ?? ''
  const bed = await DemoBed.open(['--keep', '--provider', 'azure-vm', '--fail', 'drain'], 6)
  // `drain.startFirst` would get past this PDB.
  await writeFile(join(bed.terminal.folder, 'rollout.yaml'), first('yaml').replace(/^drain:.*\n/m, ''))

  const plan = succeeded(await bed.start('noderoll plan').ended)

  expect(first('console')).toContain('EXPECTED TO FAIL')
  for (const excerpt of first('console').split('…')) {
    expect(comparable(`$ noderoll plan\n${plan}`)).toContain(comparable(excerpt))
  }
})

/** A terminal breaks long lines, and the scheduler chooses the nodes of the pods. */
function comparable(text: string): string {
  return text
    .replaceAll(/\s+/g, ' ')
    .replace(/cannot drain [^:]+/, 'cannot drain NODES')
    .trim()
}

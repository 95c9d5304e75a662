import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { CommandBed } from '../rollout/command.ts'
import { merged } from './demo-bed.ts'
import { expectPrinted } from './example.ts'
import type { Block } from './page.ts'

/**
 * Returns a function that runs the noderoll commands of a page, compares their output with its examples, and returns
 * their exit codes. `adapt` replaces the page's addresses or ids in a block, and gets the last output.
 */
export function pageFollower(
  commands: CommandBed,
  adapt: (text: string, printed: string) => string,
): (blocks: readonly Block[]) => Promise<unknown[]> {
  let printed = ''

  async function edit(fields: object): Promise<void> {
    const spec = parse(await readFile(join(commands.folder, 'rollout.yaml'), 'utf8'))
    await commands.file('rollout.yaml', merged(spec, fields) as object)
  }

  async function run(line: string): Promise<unknown> {
    const answered = line.replace(/^(run|undo|rehearse)\b.*/, '$& --yes')
    const words = [...answered.matchAll(/'(.*?)'|\S+/g)].map(([word, quoted]) => quoted ?? word)
    const { code, stdout, stderr } = await commands.run(words)
    printed = stdout + stderr
    return code
  }

  return async (blocks) => {
    const codes = []
    for (const block of blocks) {
      const text = adapt(block.text, printed)
      if (block.language === 'text') expectPrinted(printed, text)
      if (block.language === 'yaml') await edit(parse(text))
      if (block.language !== 'sh') continue
      for (const [, line = ''] of text.matchAll(/^noderoll (.*)/gm)) codes.push(await run(line))
    }
    return codes
  }
}

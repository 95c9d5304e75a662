// @ts-check
// `npm run archive` builds the archive for this platform, and prints its path last.
import { join, resolve } from 'node:path'
import { ensureInstalled, ROOT } from './install.mjs'

ensureInstalled()
const { Command } = await import('commander')
const { packArchive } = await import('./archive/pack.mjs')

const { out, official } = new Command('npm run archive --')
  .description('Build one archive with noderoll, Node.js and the Temporal CLI, for this platform')
  .option('--out <folder>', 'Write the archive and its checksum to this folder', join(ROOT, 'archives'))
  .option('--official', 'Take both programs only from their makers, as a published archive must', false)
  .parse()
  .opts()

try {
  console.log(await packArchive(resolve(out), official))
} catch (error) {
  console.error(`could not build the archive: ${/** @type {Error} */ (error).message}`)
  process.exitCode = 1
}

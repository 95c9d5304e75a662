// @ts-check
// `npm run archive` builds the archive for this platform, and `check` as one file. It prints the archive's path last.
import { join, resolve } from 'node:path'
import { ensureInstalled, ROOT } from './install.mjs'

ensureInstalled()
const { Command } = await import('commander')
const { packArchive, packCheck } = await import('./archive/pack.mjs')

const { out, official, onlyCheck } = new Command('npm run archive --')
  .description(
    'Build one archive with noderoll, Node.js and the Temporal CLI, for this platform, and check as one file',
  )
  .option('--out <folder>', 'Write the files and their checksums to this folder', join(ROOT, 'archives'))
  .option('--official', 'Take the Temporal CLI only from its makers, as a published archive must', false)
  .option('--only-check', 'Write only check as one file, which needs no download of a program', false)
  .parse()
  .opts()

try {
  const archive = onlyCheck ? [] : [await packArchive(resolve(out), official)]
  console.log([await packCheck(resolve(out)), ...archive].join('\n'))
} catch (error) {
  console.error(`could not build the archive: ${/** @type {Error} */ (error).message}`)
  process.exitCode = 1
}

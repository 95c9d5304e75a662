// Installs the npm package of this checkout, as a user does.
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../cache.mjs'
import { ROOT } from '../install.mjs'

/**
 * @param {string} folder an empty folder
 * @returns {Promise<string>} the path of the command `noderoll`
 */
export async function installPackage(folder) {
  console.error('packing and installing noderoll')
  // With npm's own variables, the installation would go into the checkout.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/.test(name)))
  await run('npm', ['pack', '--pack-destination', folder], { cwd: ROOT, env })
  const [packed] = await readdir(folder)
  await writeFile(join(folder, 'package.json'), '{}')
  await run('npm', ['install', '--prefer-offline', '--no-audit', join(folder, packed)], { cwd: folder, env })
  return join(folder, 'node_modules/.bin/noderoll')
}

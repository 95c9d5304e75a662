// @ts-check
import { createHash } from 'node:crypto'
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../cache.mjs'
import { ROOT } from '../install.mjs'
import { PLATFORM, portableNode } from '../programs/portable-node.mjs'
import { pinnedTemporalCli } from '../programs/temporal-cli.mjs'
import { addNativeLibrary, bundlePrograms, bundleWorkflows } from './bundle.mjs'
import { checkFile } from './check-file.mjs'
import { licenseTexts } from './licenses.mjs'

/** @type {{ version: string, files: string[] }} */
const PACKAGE = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'))
const NAME = `noderoll-${PACKAGE.version}-${PLATFORM}`
/** MPL-2.0 requires such a notice beside a compiled program. */
const SOURCE_CODE = `
The source code of bin/temporal is at https://github.com/temporalio/cli. The go.mod of its release lists its libraries.
One of them is under the Mozilla Public License 2.0 (https://mozilla.org/MPL/2.0/).
The source code of that library is at https://github.com/go-sql-driver/mysql.
`

/**
 * Writes the archive and its checksum.
 * @param {string} out an absolute path
 * @param {boolean} onlyOfficial
 * @returns {Promise<string>} the path of the archive
 */
export async function packArchive(out, onlyOfficial) {
  await mkdir(out, { recursive: true })
  const unfinished = await mkdtemp(join(out, '.unfinished-'))
  const root = join(unfinished, NAME)
  const file = `${NAME}.tar.gz`
  try {
    await addPrograms(root, onlyOfficial)
    await addNoderoll(root)
    await run(join(root, 'noderoll'), ['--version'])
    await compress(unfinished, file)
    await rename(join(unfinished, file), join(out, file))
  } finally {
    await rm(unfinished, { recursive: true, force: true })
  }
  await writeChecksum(out, file)
  return join(out, file)
}

/**
 * Writes `noderoll check` as one file for all platforms, and its checksum.
 * @param {string} out an absolute path
 * @returns {Promise<string>} the path of the file
 */
export async function packCheck(out) {
  const file = 'noderoll-check.mjs'
  await mkdir(out, { recursive: true })
  await writeFile(join(out, file), await checkFile(), { mode: 0o755 })
  await writeChecksum(out, file)
  return join(out, file)
}

/**
 * @param {string} out
 * @param {string} file
 */
async function writeChecksum(out, file) {
  const hash = createHash('sha256').update(await readFile(join(out, file)))
  await writeFile(join(out, `${file}.sha256`), `${hash.digest('hex')}  ${file}\n`)
}

/**
 * @param {string} root
 * @param {boolean} onlyOfficial
 */
async function addPrograms(root, onlyOfficial) {
  const node = await portableNode()
  const temporal = await pinnedTemporalCli({ onlyOfficial })
  await cp(node.path, root, { recursive: true })
  await cp(temporal.path, join(root, 'bin/temporal'))
  await cp(new URL('temporal-license.txt', import.meta.url), join(root, 'licenses/temporal-cli/LICENSE'))
  const sources = `bin/node: ${node.source}\nbin/temporal: ${temporal.source}\n`
  await writeFile(join(root, 'licenses/sources.txt'), sources + SOURCE_CODE)
  process.stderr.write(sources)
}

/** @param {string} root */
async function addNoderoll(root) {
  const dist = join(root, 'dist')
  const bundled = [...(await bundlePrograms(dist)), ...(await bundleWorkflows(dist))]
  await addNativeLibrary(root)
  await writeFile(join(root, 'licenses/npm-packages.txt'), await licenseTexts(bundled))
  const published = ['package.json', 'LICENSE', ...PACKAGE.files.filter((name) => name !== 'dist')]
  for (const name of await readdir(ROOT)) {
    if (published.includes(name) || name.endsWith('.md'))
      await cp(join(ROOT, name), join(root, name), { recursive: true })
  }
  await writeFile(join(root, 'noderoll'), await readFile(new URL('launcher.sh', import.meta.url)), { mode: 0o755 })
}

/**
 * When root unpacks an archive, tar restores its owners and modes. Then all users must read it, and none may change it.
 * @param {string} cwd
 * @param {string} file
 */
async function compress(cwd, file) {
  await run('chmod', ['-R', 'u+w,go=u,go-w', NAME], { cwd })
  const isGnu = (await run('tar', ['--version'])).includes('GNU')
  const owner = isGnu ? ['--owner=0', '--group=0'] : ['--uid', '0', '--gid', '0']
  // Without this variable, macOS adds its own metadata as further files.
  const env = { ...process.env, COPYFILE_DISABLE: '1' }
  await run('tar', ['-czf', file, '--numeric-owner', ...owner, NAME], { cwd, env })
}

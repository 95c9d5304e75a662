// @ts-check
import { readdir, readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { ROOT } from '../install.mjs'

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/
const LEGAL_FILE = /(^|\/)((un)?licen[cs]e|copying|notice|copyright|third-?party-?notice)[^/]*$/i

/**
 * Returns the license texts of all npm packages that these files belong to. Throws if a package has none.
 * @param {readonly string[]} files
 * @returns {Promise<string>}
 */
export async function licenseTexts(files) {
  const folders = [...new Set(files.flatMap((file) => PACKAGE_FOLDER.exec(file)?.[0] ?? []))].sort()
  const sections = await Promise.all(folders.map((folder) => sectionOf(resolve(ROOT, folder))))
  return [...new Set(sections)].join('\n')
}

/**
 * @param {string} folder
 * @returns {Promise<string>}
 */
async function sectionOf(folder) {
  const { name, version, license } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'))
  const files = (await readdir(folder, { recursive: true }))
    .filter((file) => LEGAL_FILE.test(file) && !/node_modules\/|\.([cm]?[jt]s|map)$/.test(file))
    .sort()
  if (files.length === 0) throw new Error(`the npm package ${name} has no license text; use a version that has one`)
  const texts = await Promise.all(files.map((file) => readFile(resolve(folder, file), 'utf8')))
  return `======== ${name} ${version} (${license})\n\n${[...new Set(texts)].join('\n')}\n`
}

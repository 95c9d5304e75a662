import { readdir, realpath } from 'node:fs/promises'
import { dirname, extname, join, relative, sep } from 'node:path'
import { PortError } from '../../../ports/errors.ts'
import { understand, unreadable } from '../configuration.ts'
import { Groups, type VarsFolders } from './groups.ts'
import { addIni } from './ini.ts'
import { FIELD, type Reading } from './reading.ts'
import { addYaml, valuesIn } from './yaml.ts'

const VARS_FOLDERS = ['group_vars', 'host_vars']
/** In the order in which Ansible looks for the variables of a group or a host. */
const YAML_ENDINGS = ['', '.yml', '.yaml', '.json']
/** Ansible's INVENTORY_IGNORE_EXTS, and the folders that contain no hosts. */
const IGNORED = /^(?:group_vars|host_vars|vars_plugins)$|\.(?:pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry)$/
const USE_LIST =
  `save the output of ansible-inventory --list in a file, and set ${FIELD} to this file. ` +
  'That file can contain decrypted secrets. For a spec that needs no inventory, run: noderoll init --ssh'

interface TextFile {
  readonly path: string
  readonly text: string
}

export interface InventoryFiles {
  readonly folder: string
  readonly sources: readonly TextFile[]
  readonly variables: readonly TextFile[]
}

/** Reads an inventory file or folder, and the files in its folders `group_vars` and `host_vars`. */
export async function readInventoryFiles(path: string, reading: Reading): Promise<InventoryFiles> {
  const found = await reading.visit(path)
  const isFolder = found.isDirectory()
  const folder = isFolder ? path : dirname(path)
  const root = await realpath(folder)
  const sources = isFolder
    ? await filesIn(path, root, reading, (name) => !IGNORED.test(name))
    : [{ path, text: await reading.textOf(path, found) }]
  // The output of `ansible-inventory --list` already contains all variables.
  if (sources.every(({ text }) => /^\s*\{.*?"_meta"\s*:/s.test(text))) return { folder, sources, variables: [] }
  const isVariables = (name: string, depth: number): boolean =>
    depth === 0 ? VARS_FOLDERS.includes(name) : depth === 1 || YAML_ENDINGS.includes(extname(name))
  if (!isFolder) await reading.visit(folder)
  return { folder, sources, variables: await filesIn(folder, root, reading, isVariables) }
}

async function filesIn(
  folder: string,
  root: string,
  reading: Reading,
  isWanted: (name: string, depth: number) => boolean,
  depth = 0,
): Promise<TextFile[]> {
  const files: TextFile[] = []
  for (const name of (await readdir(folder).catch(unreadable(folder, FIELD))).sort()) {
    if (/^\.|~$/.test(name) || !isWanted(name, depth)) continue
    const path = join(folder, name)
    // Files outside of the folder could contain secrets of the worker.
    if (!(await realpath(path).catch(unreadable(path, FIELD))).startsWith(join(root, sep)))
      throw new PortError('refused', `${path} is a link that leaves ${root}; replace it with a copy, or ${USE_LIST}`)
    const found = await reading.visit(path)
    if (found.isDirectory()) files.push(...(await filesIn(path, root, reading, isWanted, depth + 1)))
    else files.push({ path, text: await reading.textOf(path, found) })
  }
  return files
}

export function groupsIn({ sources }: InventoryFiles): Groups {
  const groups = new Groups()
  for (const file of sources) {
    const { path, text } = mustBeDecrypted(file)
    if (text.startsWith('#!')) throw needsAnsible(path, 'is an inventory script')
    if (extname(path) === '.toml') throw needsAnsible(path, 'is a TOML inventory')
    const given = isYaml(file) ? understand(path, () => valuesIn(text)) : null
    if (typeof given?.plugin === 'string') throw needsAnsible(path, 'configures an inventory plugin')
    understand(path, () => (given === null ? addIni(groups, text) : addYaml(groups, given)))
  }
  return groups
}

export function varsFoldersIn({ folder, variables }: InventoryFiles): VarsFolders {
  const byPlace = new Map<string, TextFile[]>()
  for (const file of variables)
    for (let place = relative(folder, file.path); place.includes(sep); place = dirname(place)) {
      if (!byPlace.has(place)) byPlace.set(place, [])
      byPlace.get(place)?.push(file)
    }
  return (kind, name) => {
    const found = YAML_ENDINGS.map((ending) => byPlace.get(join(kind, name + ending)) ?? [])
    const files = (found.find(({ length }) => length > 0) ?? []).map(mustBeDecrypted)
    return Object.assign({}, ...files.map(({ path, text }) => understand(path, () => valuesIn(text))))
  }
}

function isYaml({ path, text }: TextFile): boolean {
  const firstLine = /^[ \t]*([^\s#;].*)/m.exec(text)?.[1] ?? ''
  return (
    /^(?:---|\{|[^\s:]+\s*:(?:\s|$))/.test(firstLine) || (/\.(?:ya?ml|json)$/i.test(path) && !firstLine.startsWith('['))
  )
}

function mustBeDecrypted(file: TextFile): TextFile {
  if (file.text.startsWith('$ANSIBLE_VAULT;')) throw needsAnsible(file.path, 'is encrypted with Ansible Vault')
  return file
}

function needsAnsible(path: string, what: string): PortError {
  return new PortError('refused', `${path} ${what}, so only Ansible can read it; ${USE_LIST}`)
}

import { copyFile, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { stringify } from 'yaml'
import type { Spec } from './installation.ts'
import type { RealCluster } from './real-cluster.ts'

/** Shorter than the defaults. The health commands are noderoll's own. */
const HEALTH = { delay: 1, period: 1, timeout: 20 }

export type NewFile =
  /** Installs a program of this machine. */
  | { readonly to: string; readonly program: string }
  /** Changes the file that each node has now. */
  | { readonly to: string; readonly replace: string | RegExp; readonly by: string; readonly mode?: string }

export type Release = Readonly<Record<string, { readonly version?: string; readonly files: readonly NewFile[] }>>

/** Writes a release for the nodes, and returns the spec that installs it. */
export async function specOfRelease(release: Release, cluster: RealCluster): Promise<Spec> {
  const folder = await mkdtemp(join(cluster.hosts.folder, 'release-'))
  const services: Record<string, object> = {}
  for (const [name, service] of Object.entries(release)) {
    const files = await Promise.all(service.files.map((file) => addFile(file, folder, cluster)))
    services[name] = { ...service, files, health: HEALTH }
  }
  await writeFile(join(folder, 'services.yaml'), stringify({ nodes: services }, { aliasDuplicateObjects: false }))
  const nodes = cluster.nodes.map(({ name, address }) => `${name}=${address}`)
  return { machines: { provider: 'ssh', release: folder, nodes } }
}

async function addFile(file: NewFile, folder: string, { nodes }: RealCluster): Promise<object> {
  const name = basename(file.to)
  if ('program' in file) {
    await copyFile(file.program, join(folder, name))
    return { from: name, to: file.to, mode: '0755' }
  }
  for (const node of nodes) {
    // latin1 keeps every byte, so this also works for programs.
    const old = await readFile(join(node.root, file.to), 'latin1')
    await writeFile(join(folder, `${node.name}-${name}`), old.replace(file.replace, file.by), 'latin1')
  }
  return { from: `{{ inventory_hostname }}-${name}`, to: file.to, mode: file.mode }
}

/** Returns the files that install these programs from one folder to another. */
export function programFiles(from: string, to: string, ...names: string[]): NewFile[] {
  return names.map((name) => ({ program: join(from, name), to: join(to, name) }))
}

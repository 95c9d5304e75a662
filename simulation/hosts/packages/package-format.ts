import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { SimulatedHost } from '../simulated-hosts.ts'

export interface ExamplePackage {
  readonly name: string
  readonly version: string
  /** The source package that it is built from, if that has another name. */
  readonly source?: string
  /** The lowest version of each package that this one needs. */
  readonly needs?: Readonly<Record<string, string>>
  /** The content of each file, by its path on the host. Files in `/etc` are configuration files; all others are programs. */
  readonly files?: Readonly<Record<string, string | Buffer>>
  /** Shell commands that run before the files are unpacked. */
  readonly before?: string
  /** Shell commands that run after the files are unpacked. */
  readonly after?: string
  /** Shell commands that run last. With rpm, the old packages are removed by then. */
  readonly last?: string
  /** Shell commands that run after the package is removed. */
  readonly removed?: string
}

/** What differs between apt and dnf. */
export interface PackageFormat {
  /** Builds a package in the empty folder `work`, and writes it into `repository`. */
  build(one: ExamplePackage, work: string, repository: string): Promise<void>
  /** The files that `build` has written into the repository. */
  filesOf(name: string, version: string): string[]
  index(repository: string, label?: string, date?: Date): Promise<void>
  /** Gives a host a repository that must be signed with the key in `keyFile`. Replaces an entry with the same URL and id. */
  addSigned(host: SimulatedHost, id: string, url: string, keyFile: string): Promise<void>
  /** Gives a host an empty package database and this one repository. Then installs the named packages. */
  setUp(host: SimulatedHost, url: string, names: readonly string[]): Promise<void>
  /** A command that prints `NAME=VERSION` for each installed package. */
  readonly list: string
}

export function isConfiguration(path: string): boolean {
  return path.startsWith('/etc/')
}

export async function writeFiles(folder: string, files: NonNullable<ExamplePackage['files']>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true })
    await writeFile(join(folder, path), content, { mode: isConfiguration(path) ? 0o644 : 0o755 })
  }
}

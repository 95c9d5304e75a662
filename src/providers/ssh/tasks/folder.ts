import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'
import { readdir, readFile, realpath, stat } from 'node:fs/promises'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Task } from '../../../core/model/task.ts'
import { PortError } from '../../../ports/errors.ts'
import type { TaskFolder } from '../../../ports/tasks.ts'

const RECIPES = fileURLToPath(new URL('../../../../recipes', import.meta.url))
const MOST_MIB = 10
const MOST_ENTRIES = 200
const PROGRAMS = ['check', 'apply', 'prepare']

type TaskFile = TaskFolder['files'][number]

/** Reads the files of a task. Throws a `PortError` of kind `refused` that says what to correct. */
export async function readTaskFolder({ name, path }: Task): Promise<TaskFolder> {
  const folder = path ?? join(RECIPES, name)
  const files = await filesIn(folder).catch((error: NodeJS.ErrnoException) => {
    if (error instanceof PortError) throw error
    throw refused(`could not read ${error.path ?? folder} (${error.code}); check the path and its permissions`)
  })
  for (const program of PROGRAMS) {
    const file = files.find((one) => one.path === program)
    if (file === undefined && program !== 'prepare')
      throw refused(`${folder} has no program ${program}; add a file with exactly this name`)
    if (file !== undefined && !isProgram(file))
      throw refused(`${join(folder, program)} is not a program; save it as UTF-8, with a first line such as #!/bin/sh`)
  }
  const hash = createHash('sha256')
  for (const file of files) hash.update(`${file.path}\0${file.content.length}\0`).update(file.content)
  return { hash: hash.digest('hex').slice(0, 16), files }
}

async function filesIn(folder: string): Promise<TaskFile[]> {
  const root = await realpath(folder)
  const files: TaskFile[] = []
  const waiting = ['']
  let [bytes, entries] = [0, 0]
  for (let parent = waiting.shift(); parent !== undefined; parent = waiting.shift()) {
    for (const name of (await readdir(join(root, parent))).filter(isCopied).sort()) {
      const path = `${parent}${name}`
      const real = await realpath(join(root, path))
      if (!real.startsWith(root + sep))
        throw refused(`${join(folder, path)} is a link out of the task's folder; copy the file into the folder`)
      const found = await stat(real)
      bytes += found.isFile() ? found.size : 0
      if (bytes > MOST_MIB * 1024 * 1024 || ++entries > MOST_ENTRIES)
        throw refused(
          `${folder} has more than ${MOST_MIB} MiB or ${MOST_ENTRIES} files and folders; pack small files into an archive, or let the program prepare download large files`,
        )
      if (found.isDirectory()) waiting.push(`${path}/`)
      else if (found.isFile()) files.push({ path, content: asLinuxText(await readFile(real)) })
      else throw refused(`${join(folder, path)} is not a regular file; remove it`)
    }
  }
  return files
}

/** A mounted ConfigMap has each file a second time, in a folder that begins with two dots. */
function isCopied(name: string): boolean {
  return name !== '.git' && !name.startsWith('..')
}

/** Linux cannot run a script with a byte order mark or with the line ends of Windows. */
function asLinuxText(content: Buffer): Buffer {
  if (content.includes(0) || !isUtf8(content)) return content
  return Buffer.from(
    content
      .toString()
      .replace(/^\uFEFF/, '')
      .replaceAll('\r\n', '\n'),
  )
}

function isProgram({ content }: TaskFile): boolean {
  const start = Buffer.from(content.subarray(0, 4)).toString('latin1')
  return start.startsWith('#!') || start === '\x7fELF'
}

function refused(why: string): PortError {
  return new PortError('refused', why)
}

import { realpathSync } from 'node:fs'
import { isAbsolute, resolve } from 'node:path'
import { type Access, accessProblems, isListed, type Reference } from '../core/access/access.ts'
import type { Problem } from '../core/model/problem.ts'
import type { KubernetesAccess, MachinesAccess } from '../core/model/spec.ts'
import { accessEntryOf, type Task } from '../core/model/task.ts'
import { isBuiltIn } from '../core/program/built-in-drivers.ts'
import { PortError } from '../ports/errors.ts'
import { knownServers, ownKubeconfigs } from '../providers/kubernetes/kubeconfig/kubeconfig.ts'

/** Reports each file, URL or other resource that the access file does not allow. Resolves symbolic links first. */
export function notAllowed(references: readonly Reference[], kubernetes: KubernetesAccess, access: Access): Problem[] {
  const real: Access = {
    ...access,
    kubeconfigs: [...ownKubeconfigs(), ...(access.kubeconfigs ?? [])].map(realPath),
    files: access.files?.map(realPath),
    programs: access.programs?.map((program) => (isBuiltIn(program) ? program : realPath(program))),
  }
  const unlisted = references
    .filter((one) => !isListed(withPath(one, realPath), real))
    .map((one) => withPath(one, resolve))
  // Do not open a kubeconfig that the access file does not allow.
  const mayRead = !unlisted.some(({ part }) => part === 'kubeconfigs')
  const needsServers = unlisted.some(({ part }) => part === 'endpoints')
  if (!mayRead || !needsServers) return accessProblems(unlisted)
  const endpoints = knownServers(kubernetes)
  return accessProblems(unlisted.filter((one) => one.part !== 'endpoints' || !isListed(one, { endpoints })))
}

/** Replaces the spec's path of a driver with its entry in the access file. Only the administrator can redirect that. */
export function withListedProgram(machines: MachinesAccess, { programs = [] }: Access): MachinesAccess {
  const { program } = machines.options
  if (typeof program !== 'string' || programs.includes(program)) return machines
  const listed = programs.find((entry) => !isBuiltIn(entry) && realPath(entry) === realPath(program))
  if (listed !== undefined) return { ...machines, options: { ...machines.options, program: listed } }
  throw new PortError('refused', `${program} no longer leads to a program of the access file`, { onlyHere: true })
}

/** Reports a task that the access file does not list. */
export function taskNotAllowed(task: Task, { tasks = [] }: Access): Problem[] {
  const reference: Reference = { where: 'task', part: 'tasks', value: accessEntryOf(task) }
  if (task.path === null) return tasks.includes(task.name) ? [] : accessProblems([reference])
  const folders = { tasks: tasks.filter((entry) => isAbsolute(entry)).map(realPath) }
  if (isListed({ ...reference, value: realPath(task.path) }, folders)) return []
  return accessProblems([{ ...reference, value: resolve(task.path) }])
}

function withPath(reference: Reference, change: (path: string) => string): Reference {
  const { part, value } = reference
  const isPath = part === 'kubeconfigs' || part === 'files' || (part === 'programs' && !isBuiltIn(value))
  return isPath ? { ...reference, value: change(value) } : reference
}

/** Resolves symbolic links. If this fails, returns the absolute path. Reading the file then reports the error. */
function realPath(path: string): string {
  try {
    // Without `native`, Node.js removes `..` before it follows links. The operating system follows links first.
    return realpathSync.native(path)
  } catch {
    return resolve(path)
  }
}

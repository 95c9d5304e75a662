import { symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { Task } from '../../../src/core/model/task.ts'
import { readTaskFolder } from '../../../src/providers/ssh/tasks/folder.ts'
import { taskNotAllowed } from '../../../src/worker/allowed.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const PROGRAM = '#!/bin/sh\necho current\n'
const FILES = { check: PROGRAM, apply: PROGRAM }

function taskAt(path: string | null, name = 'patch'): Task {
  return { name, path, reboot: 'never', timeoutSeconds: 1, kubernetesVersion: null }
}

const read = async (files: Readonly<Record<string, string>>) => readTaskFolder(taskAt(await folderWith(files)))

describe('the folder of a task', () => {
  it('is the same with the line ends of Windows, a byte order mark and a Git folder', async () => {
    const saved = `\uFEFF${PROGRAM.replaceAll('\n', '\r\n')}`

    expect(await read({ check: saved, apply: saved, '.git/HEAD': '' })).toEqual(await read(FILES))
  })

  it('gets another hash from each other file, and keeps binary files as they are', async () => {
    const { hash, files } = await read({ ...FILES, 'data/blob': '\0\r\n' })

    expect(hash).not.toBe((await read(FILES)).hash)
    expect(files.at(-1)).toEqual({ path: 'data/blob', content: Buffer.from('\0\r\n') })
  })

  it('can be a mounted ConfigMap', async () => {
    const folder = await folderWith({ '..data/check': PROGRAM, '..data/apply': PROGRAM })
    for (const name of Object.keys(FILES)) await symlink(`..data/${name}`, join(folder, name))

    expect(await readTaskFolder(taskAt(folder))).toEqual(await read(FILES))
  })

  it('ships for the recipe patch', async () => {
    expect((await readTaskFolder(taskAt(null))).files.map(({ path }) => path)).toContain('prepare')
  })

  it.each<[string, Record<string, string>]>([
    ['has no program apply', { check: PROGRAM, 'apply.sh': PROGRAM }],
    ['prepare is not a program', { ...FILES, prepare: 'echo\n' }],
    ['check is not a program', { ...FILES, check: '' }],
    ['more than 10 MiB', { ...FILES, large: 'x'.repeat(10 * 1024 * 1024) }],
    ['200 files', { ...FILES, ...Object.fromEntries(Array.from({ length: 199 }, (_, at) => [at, ''])) }],
  ])('is refused: %s', async (text, files) => {
    await expect(read(files)).rejects.toThrow(text)
  })

  it('is refused if it is missing, or has a link to another file of the worker', async () => {
    const folder = await folderWith({ 'own/check': PROGRAM, 'own/apply': PROGRAM, secret: '' })
    await symlink('../secret', join(folder, 'own/link'))

    await expect(readTaskFolder(taskAt(join(folder, 'own')))).rejects.toThrow('is a link out of')
    await expect(readTaskFolder(taskAt(join(folder, 'other')))).rejects.toThrow('could not read')
  })
})

it.each<[string | null, string[], boolean]>([
  [null, [], false],
  [null, ['kubeadm', '/'], false],
  [null, ['patch'], true],
  ['/srv/tasks/patch', ['patch'], false],
  ['/srv/tasks/patch', ['/srv/tasks'], true],
  ['/srv/tasks/../patch', ['/srv/tasks'], false],
  ['/srv/tasks-2/patch', ['/srv/tasks'], false],
])('the task at %s, with the access file tasks: %j, is allowed: %s', (path, tasks, isAllowed) => {
  expect(taskNotAllowed(taskAt(path), { tasks, files: ['/srv'] }).length === 0).toBe(isAllowed)
})

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { installRelease, RECORDED_RELEASE, ROOT } from './releases.js'
import { surfaceOf } from './surface.js'

/** Each release adds its lines, and none removes one. */
const FIXTURE = new URL('fixtures/surface.txt', import.meta.url)
const readReleased = async (): Promise<string[]> => (await readFile(FIXTURE, 'utf8')).trim().split('\n')

beforeAll(async () => {
  if (RECORDED_RELEASE === undefined) return
  const added = await surfaceOf(join((await installRelease(RECORDED_RELEASE)).command, '../../..'))
  await writeFile(FIXTURE, `${[...new Set([...(await readReleased()), ...added])].sort().join('\n')}\n`)
})

it('everything that programs could use in a release still exists', async () => {
  const current = new Set(await surfaceOf(ROOT))

  expect((await readReleased()).filter((line) => !current.has(line))).toEqual([])
})

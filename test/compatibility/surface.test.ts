import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { installRelease, RECORDED_RELEASE, RELEASES, ROOT } from './releases.js'
import { surfaceOf } from './surface.js'

const fixtureOf = (release: string): URL => new URL(`fixtures/${release}-surface.txt`, import.meta.url)

let current: readonly string[]
beforeAll(async () => {
  current = await surfaceOf(ROOT)
  if (RECORDED_RELEASE === undefined) return
  const released = await surfaceOf(join((await installRelease(RECORDED_RELEASE)).command, '../../..'))
  await writeFile(fixtureOf(RECORDED_RELEASE), `${released.join('\n')}\n`)
})

it.each(RELEASES)('everything that programs could use in the release %s still exists', async (release) => {
  const released = (await readFile(fixtureOf(release), 'utf8')).trim().split('\n')

  expect(released.filter((line) => !current.includes(line))).toEqual([])
})

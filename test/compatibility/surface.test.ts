import { readFile, writeFile } from 'node:fs/promises'
import { beforeAll, expect, it } from 'vitest'
import { RELEASES, ROOT } from './releases.js'
import { surfaceOf } from './surface.js'

const fixtureOf = (release: string): URL => new URL(`fixtures/${release}-surface.txt`, import.meta.url)

let current: readonly string[]
beforeAll(async () => {
  current = await surfaceOf(ROOT)
  const newRelease = process.env.NODEROLL_RECORD_RELEASE
  if (newRelease !== undefined) await writeFile(fixtureOf(newRelease), `${current.join('\n')}\n`, { flag: 'wx' })
})

it.each(RELEASES)('everything that programs could use in the release %s still exists', async (release) => {
  const released = (await readFile(fixtureOf(release), 'utf8')).trim().split('\n')

  expect(released.filter((line) => !current.includes(line))).toEqual([])
})

import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { run } from '../../scripts/cache.mjs'
import { temporalProgram } from '../../src/local/temporal-program.ts'

const PLATFORMS = ['linux_amd64', 'linux_arm64', 'darwin_amd64', 'darwin_arm64']
let folder: string
let archive: Buffer
let checksum: string
const mirror = createServer(({ url }, response) => {
  const list = PLATFORMS.map((platform) => `${checksum}  temporal_cli_1.9.1_${platform}.tar.gz\n`).join('')
  response.end(url === '/v1.9.1/checksums.txt' ? list : archive)
})

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-download-'))
  await writeFile(join(folder, 'temporal'), '#!/bin/sh\necho downloaded', { mode: 0o755 })
  await run('tar', ['-czf', 'release', 'temporal'], { cwd: folder })
  archive = await readFile(join(folder, 'release'))
  checksum = createHash('sha256').update(archive).digest('hex')
  await once(mirror.listen(0, '127.0.0.1'), 'listening')
})
afterEach(async () => {
  await once(mirror.close(), 'close')
  await rm(folder, { recursive: true })
})

const withMirror = () => ({ NODEROLL_TEMPORAL_RELEASES: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}` })

function find(answer: boolean, PATH = '') {
  const checksums = Object.fromEntries(PLATFORMS.map((platform) => [platform, checksum]))
  return temporalProgram(folder, { PATH, ...withMirror() }, async () => answer, checksums)
}

it('finds the Temporal CLI on the PATH, or explains how to install it', async () => {
  expect(await find(false, folder)).toBe(join(folder, 'temporal'))
  await expect(find(false)).rejects.toThrow('brew install temporal')
})

it('downloads the Temporal CLI once, if the user agrees', async () => {
  await find(true)

  expect(await run(await find(false), [])).toBe('downloaded')
})

it('refuses another program from a mirror, although the list of checksums on the mirror matches it', async () => {
  await expect(temporalProgram(folder, withMirror(), async () => true)).rejects.toThrow('does not match its checksum')
})

it('offers no download on a platform without a known checksum', async () => {
  await expect(temporalProgram(folder, withMirror(), async () => true, {})).rejects.toThrow(
    'needs the program temporal',
  )
})

it('keeps nothing of a damaged download', async () => {
  archive = archive.subarray(0, 20)

  await expect(find(true)).rejects.toThrow('does not match its checksum')
  expect(await readdir(join(folder, 'bin'))).toEqual([])
})

import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { runningDevServer } from '../../src/local/dev-server.ts'
import { withSharedServer } from '../../src/local/shared-server.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { AT_ONCE, cordonedNodes, drainShell } from '../support/rollout/drain-shell.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import { place } from '../support/rollout/placed-pods.ts'
import { itBeforeRelease } from '../support/run/variants.ts'
import { waitUntil } from '../support/wait.ts'

const DISK_BYTES = 16 * 2 ** 20
const DRAIN = `drain w-1 ${AT_ONCE}`.split(' ')

/** Needs root. */
function smallDisk(): { folder: string; fill(): void; free(): void } {
  const folder = mkdtempSync(join(tmpdir(), 'noderoll-disk-'))
  const filler = join(folder, 'filler')
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, 'tmpfs', folder])
  onTestFinished(() => {
    execFileSync('umount', ['--lazy', folder])
    rmSync(folder, { recursive: true })
  })
  return {
    folder,
    fill: () => expect(() => writeFileSync(filler, Buffer.alloc(DISK_BYTES + 1))).toThrow('ENOSPC'),
    free: () => rmSync(filler),
  }
}

describe('a full disk', () => {
  it.each([
    ['the result', async () => 'done'],
    ['the error', () => Promise.reject(new Error('failed'))],
  ])('does not replace %s of a command at its cleanup, which still stops the server', async (_, end) => {
    const { folder, fill } = smallDisk()

    const ending = withSharedServer({ folder, program: temporalCli, note: () => undefined }, () => {
      fill()
      return end()
    })

    expect(await ending.catch(String)).toBe(await end().catch(String))
    expect([await runningDevServer(folder), existsSync(join(folder, 'server.lock'))]).toEqual([null, false])
  })

  describeRollout('under noderoll drain', {}, (bed) => {
    it('ends it before its start with the cause and the folder, and leaves no lock', async () => {
      await bed.startCluster({ workers: 2 })
      const { commands } = await drainShell(bed)
      const { folder, fill } = smallDisk()
      fill()

      const { code, stderr } = await commands.run(DRAIN, { NODEROLL_STATE_DIR: folder })

      expect([code, await cordonedNodes(bed)], stderr).toEqual([4, []])
      expect(stderr).toContain(`the disk of ${folder} is full. No node is cordoned`)
      expect(readdirSync(folder, { recursive: true }).filter((name) => name.includes('.lock'))).toEqual([])
    })

    itBeforeRelease('ends it midway with the cordoned node, and lets it continue later', async () => {
      await bed.startCluster({ workers: 2 })
      await place(bed, 'web', { on: ['w-1', 'w-1', 'w-2'], startMs: 3_000 })
      const { commands } = await drainShell(bed)
      const { folder, fill, free } = smallDisk()
      const drain = commands.start(DRAIN, { NODEROLL_STATE_DIR: folder })
      await waitUntil(async () => (await cordonedNodes(bed)).length > 0, { for: 'the cordon', timeoutMs: 120_000 })

      fill()
      const { code, stderr } = await drain.ended

      expect(code, stderr).toBe(4)
      expect(stderr).toContain(`the disk of ${folder} is full. Cordoned: w-1`)
      free()
      const again = await commands.run(DRAIN, { NODEROLL_STATE_DIR: folder })
      expect(again.code, again.stderr).toBe(0)
    })
  })
})

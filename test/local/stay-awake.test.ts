import { chmod, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { commandsFor } from '../support/rollout/run-commands.ts'
import { itBeforeRelease } from '../support/run/variants.ts'

/** Only the code under test sees a Mac, because Temporal's SDK must load the library of the real platform. */
const AS_MAC = `const { platform } = process
  Object.defineProperty(process, 'platform', {
    get: () => (new Error().stack.split('\\n')[2]?.includes('stayAwake') ? 'darwin' : platform),
  })`

describeRollout('noderoll run on a Mac', {}, (bed) => {
  async function resize(modeOfCaffeinate: number): Promise<{ pid: number; folder: string }> {
    await bed.startCluster({ workers: 1 })
    const commands = await commandsFor(bed.spec({ pools: { worker: { offering: 'large' } } }))
    // The signal 0 only checks that the program has a process group of its own.
    await chmod(await commands.file('caffeinate', '#!/bin/sh\nkill -0 -$$ && echo "$@" >awake'), modeOfCaffeinate)
    const env = { PATH: commands.folder, NODE_OPTIONS: `--require ${await commands.file('mac.cjs', AS_MAC)}` }
    const command = commands.start(['run', '--local', '--yes'], env)
    expect((await command.ended).code, command.stderr).toBe(0)
    return { pid: command.pid, folder: commands.folder }
  }

  it('prevents an idle sleep until the command ends, out of the reach of Ctrl-C', async () => {
    const { pid, folder } = await resize(0o700)

    expect(await readFile(join(folder, 'awake'), 'utf8')).toBe(`-i -w ${pid}\n`)
  })

  itBeforeRelease('also resizes if caffeinate cannot start', async () => {
    await resize(0o600)

    expect((await bed.node('w-1')).status.capacity.cpu).toBe('4')
  })
})

import { chmod } from 'node:fs/promises'
import { setImmediate as tick } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { LoginTurns } from '../../../src/providers/program/login-turns.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

it.each([
  ['proxyjump bastion', 3, 2],
  ['proxycommand nc', 12, 1],
  ['port 22', 12, 6],
])('with "%s" and %d hypervisors, %d of six calls run at once, and an act goes first', async (setting, count, most) => {
  const PATH = await folderWith({ ssh: `#!/bin/sh\necho ${setting}\n` })
  await chmod(`${PATH}/ssh`, 0o700)
  const turns = new LoginTurns(Array(count).fill('qemu+ssh://kvm.invalid/system'), { PATH })
  const events: string[] = []
  const call = (place: 'first' | 'last'): Promise<void> =>
    turns.run(place, new AbortController().signal, async () => {
      events.push(place)
      await tick()
      events.push('end')
      throw new Error('a failed call frees its turn too')
    })

  await Promise.allSettled([...Array(5).fill('last'), 'first'].map(call))

  expect(events.indexOf('end')).toBe(most)
  expect(events.filter((one) => one !== 'end').indexOf('first')).toBe(Math.min(most, 5))
})

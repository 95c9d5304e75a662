import { spawn } from 'node:child_process'
import { expect, it } from 'vitest'
import packageJson from '../../../package.json' with { type: 'json' }
import { ROOT } from '../../../scripts/install.mjs'
import { AS_NODE_24, NEEDS_NODE_26 } from '../../support/older-node.ts'
import { CommandProcess } from '../../support/rollout/command.ts'

it.each(Object.entries(packageJson.scripts))('npm run %s gives an older Node.js one sentence', async (_, line) => {
  const script = spawn(process.execPath, [...AS_NODE_24, ...line.split(' ').slice(1)], { cwd: ROOT })

  expect(await new CommandProcess(script).ended).toEqual(NEEDS_NODE_26)
})

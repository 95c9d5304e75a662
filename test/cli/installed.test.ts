import { dirname } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { AS_NODE_24, NEEDS_NODE_26 } from '../support/older-node.ts'
import { FakeProxmox } from '../support/proxmox/fake-proxmox.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { compiled } from '../support/run/compiled.ts'

/** npm installs the compiled file as an executable, which runs only if its first line starts with `#!`. */
describe('noderoll, started as an installed executable', () => {
  let bed: CommandBed

  beforeAll(async () => {
    bed = await CommandBed.open({ PATH: `${dirname(process.execPath)}:${process.env.PATH}` })
  })
  afterAll(() => bed.close())

  it('gives an older Node.js one sentence', async () => {
    const args = [...AS_NODE_24, await compiled('src/cli/main.ts'), '--version']

    expect(await bed.runProgram(process.execPath, args)).toEqual(NEEDS_NODE_26)
  })

  it('trusts the CAs of the system, unless the user has turned them off', async () => {
    const pve = new FakeProxmox()
    onTestFinished(() => pve.stop())
    await pve.start()
    const { NODEROLL_PROGRAM_PVE_TOKEN = '', NODEROLL_PROGRAM_PVE_CA: SSL_CERT_FILE = '' } = pve.env
    const env = { NODEROLL_PROGRAM_PVE_TOKEN, SSL_CERT_FILE }
    const args = ['rehearse', 'proxmox', '--target', pve.url, '--id', '101', '--offering', '4cpu-4gib']

    expect((await bed.run(args, env)).stdout).toContain('The rehearsal stops spare')
    expect((await bed.run(args, { ...env, NODE_USE_SYSTEM_CA: '0' })).stdout).toContain('self-signed')
  })

  it('reads --env-file itself, although Node.js has an option with the same name', async () => {
    const program = await compiled('src/cli/main.ts')

    expect(await bed.runProgram(program, ['progress', 'prod', '--env-file', 'absent.yaml'])).toEqual({
      code: 2,
      stdout: '',
      stderr:
        'noderoll: the settings are not valid: absent.yaml: does not exist; write the path of an existing file after --env-file\n',
    })
  })
})

import { dirname } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CommandBed } from '../support/rollout/command.ts'
import { compiled } from '../support/run/compiled.ts'

/** npm installs the compiled file as an executable, which runs only if its first line starts with `#!`. */
describe('noderoll, started as an installed executable', () => {
  let bed: CommandBed

  beforeAll(async () => {
    bed = await CommandBed.open({ PATH: `${dirname(process.execPath)}:${process.env.PATH}` })
  })
  afterAll(() => bed.close())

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

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CommandBed } from '../support/rollout/command.ts'
import { compiled } from '../support/run/compiled.ts'
import { Screen } from './screen.ts'
import { ensureShell } from './shells.ts'

describe('noderoll completion', () => {
  let bed: CommandBed
  const files: Record<string, string> = {}

  beforeAll(async () => {
    bed = await CommandBed.open()
    const noderoll = `'${process.execPath}' '${await compiled('src/cli/main.ts')}'`
    // The scripts call the command `noderoll`, which is not installed here. So define a function with this name.
    const functions: Record<string, string> = {
      bash: `noderoll() { ${noderoll} "$@"; }`,
      zsh: `noderoll() { ${noderoll} "$@"; }`,
      fish: `function noderoll; ${noderoll} $argv; end`,
    }
    for (const [shell, definition] of Object.entries(functions)) {
      const { code, stdout, stderr } = await bed.run(['completion', shell])
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      files[shell] = await bed.file(`completion.${shell}`, `${stdout}${definition}\n`)
    }
  })
  afterAll(() => bed.close())

  /** Returns the completions that bash offers for the last word. */
  async function bash(...words: string[]): Promise<string[]> {
    const harness = `
      set -u
      source "$0"
      COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
      $(complete -p noderoll | sed 's/.*-F \\([^ ]*\\).*/\\1/')
      printf '%s\\n' "\${COMPREPLY[@]-}"`
    const ended = await bed.runProgram('bash', ['-c', harness, files.bash ?? '', 'noderoll', ...words])
    expect(ended).toMatchObject({ code: 0, stderr: '' })
    return ended.stdout.split('\n').filter((line) => line !== '')
  }

  it.each<[string, string[], string[]]>([
    ['commands', ['st'], ['status', 'start']],
    ['commands after a global option', ['--env', 'start', 're'], ['resume', 'report', 'release', 'rehearse']],
    ['options of a command', ['start', '--w'], ['--watch', '--workflow-id']],
    ['global options after a command', ['watch', 'prod', '--en'], ['--env', '--env-file']],
    ['no options that belong to another command', ['watch', 'prod', '--no'], []],
    ['the values of an option', ['watch', 'prod', '-o', ''], ['text', 'json', 'yaml']],
    ['the values of an option after = and a letter', ['watch', '--output', '=', 'j'], ['json']],
    ['the values of an option directly after =', ['watch', '--output', '='], ['text', 'json', 'yaml']],
    ['the values of an argument', ['completion', ''], ['bash', 'zsh', 'fish']],
    ['commands after help', ['help', 'pl'], ['plan']],
    ['nothing if it does not know the possible values', ['start', '--by', 's'], []],
  ])('bash offers %s', async (_, words, offered) => {
    expect(await bash(...words)).toEqual(offered)
  })

  it('bash offers every command that noderoll --help lists', async () => {
    const { stdout } = await bed.run(['--help'])
    const named = [...(/alone:\n(.*?)\nOptions:/s.exec(stdout)?.[1] ?? '').matchAll(/^ {2}([a-z-]+)/gm)].map(
      ([, name]) => name,
    )

    expect(named.length).toBeGreaterThan(10)
    expect((await bash('')).toSorted()).toEqual(named.toSorted())
  })

  it('bash completes a file name after --file in an interactive terminal', async () => {
    await bed.file('my rollout.yaml', '')
    const { PATH = '' } = process.env
    const screen = new Screen('bash', ['--norc', '--noprofile', '-i'], {
      folder: bed.folder,
      env: { PATH, HOME: bed.folder, PS1: '$ ' },
    })
    await screen.shows(/^\$ $/)
    screen.type(`source ${files.bash}\n`)
    await screen.shows(/\n\$ $/)

    screen.type('noderoll start --file my\t')

    await screen.shows('rollout.yaml')
    expect(screen.lines().at(-1)?.trim()).toBe('$ noderoll start --file my\\ rollout.yaml')
    await screen.close()
  })

  it.each(['zsh', 'fish'] as const)(
    '%s accepts the syntax of its completion script',
    { timeout: 400_000 },
    async (shell) => {
      await ensureShell(shell)

      expect(await bed.runProgram(shell, ['-n', files[shell] ?? ''])).toEqual({
        code: 0,
        stdout: '',
        stderr: '',
      })
    },
  )

  it.each([
    [
      'commands with their descriptions',
      'noderoll pl',
      'plan\tShow what a rollout will do, without changing anything\n',
    ],
    ['file names', 'noderoll start --file completion.z', 'completion.zsh\n'],
  ])('fish offers %s', { timeout: 400_000 }, async (_, line, stdout) => {
    await ensureShell('fish')

    const ended = await bed.runProgram('fish', ['-c', `source ${files.fish}; complete -C '${line}'`])

    expect(ended).toEqual({ code: 0, stdout, stderr: '' })
  })

  it('lists the supported shells if the requested shell is not supported', async () => {
    expect(await bed.run(['completion', 'tcsh'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Allowed choices are bash, zsh, fish'),
    })
  })
})

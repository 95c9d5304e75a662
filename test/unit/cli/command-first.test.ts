import { expect, it } from 'vitest'
import { insteadOf, withCommandFirst } from '../../../src/cli/input/guesses.ts'
import { programWithoutActions } from '../../cli/program.ts'

it.each([
  ['--context prod drain w-1', 'drain --context prod w-1'],
  [
    '--kubeconfig=a -o json --as x --local --as-group y check',
    '-o json --local check --kubeconfig=a --as x --as-group y',
  ],
  ['--context drain drain w-1', 'drain --context drain w-1'],
  ['drain --context prod w-1', 'drain --context prod w-1'],
  ['--version', '--version'],
])('reads %s as %s', (typed, read) => {
  expect(withCommandFirst(['node', 'noderoll', ...typed.split(' ')]).join(' ')).toBe(`node noderoll ${read}`)
})

it.each([
  '--server=x',
  '-s',
  '--token',
  '--user',
  '--cluster',
  '--request-timeout',
  '-v6',
  '--insecure-skip-tls-verify',
])('has advice for %s of kubectl', (option) => expect(insteadOf(option, [])).toMatch(/kubeconfig|--verbose|remove it/))

it('does not repeat a token in its error', async () => {
  const program = programWithoutActions()
  const said: string[] = []
  for (const command of program.commands) command.configureOutput({ writeErr: (text) => said.push(text) })

  await expect(program.parseAsync(['drain', 'w-1', '--token=SECRET'], { from: 'user' })).rejects.toThrow()

  expect(said.join()).toMatch(/^(?!.*SECRET).*unknown option '--token'.*kubeconfig/s)
})

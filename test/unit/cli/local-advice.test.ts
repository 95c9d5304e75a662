import { expect, it } from 'vitest'
import { personalOptions } from '../../../src/cli/input/repeated-options.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { noderollCommand } from '../../../src/core/findings/reader.ts'

const spec = new KnownSpec()
spec.useOptions(personalOptions({ local: true, namespace: 'ops', yes: true }))
spec.use('a.yaml')

it.each([
  [
    'noderoll accept prod 0e89cd84 --reason TEXT',
    'noderoll accept prod 0e89cd84 --reason TEXT --file a.yaml --namespace ops --local',
  ],
  ['noderoll run --file SPEC --reboot', 'noderoll run --file a.yaml --reboot --namespace ops --local'],
  ['noderoll start --file SPEC', 'noderoll start --file a.yaml --namespace ops'],
])('the command "%s" becomes "%s"', (command, printed) => {
  expect(noderollCommand(command.split(' '), spec.noderoll)).toBe(printed)
  expect(spec.completeCommands(printed)).toBe(printed)
})

it.each([
  [
    'noderoll release --file SPEC --take-over x',
    'noderoll release --file a.yaml --namespace ops --local --take-over x',
  ],
  ['run noderoll undo --file SPEC, or wait', 'run noderoll undo --file a.yaml --namespace ops --local, or wait'],
  ['noderoll status shows it', 'noderoll status shows it'],
])('the sentence "%s" becomes "%s"', (advice, printed) => {
  expect(spec.completeCommands(advice)).toBe(printed)
  expect(spec.completeCommands(printed)).toBe(printed)
})

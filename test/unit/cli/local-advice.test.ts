import { expect, it } from 'vitest'
import { KnownSpec } from '../../../src/cli/output/known-spec.js'
import { createProgram } from '../../../src/cli/program.js'

it.each([
  ['noderoll accept prod 0e89cd84 --reason TEXT', 'noderoll accept prod 0e89cd84 --reason TEXT --file a.yaml --local'],
  ['run: noderoll status --file SPEC', 'run: noderoll status --file a.yaml --local'],
  ['noderoll release --file SPEC --take-over x', 'noderoll release --file a.yaml --local --take-over x'],
  ['run noderoll undo, or wait', 'run noderoll undo --file a.yaml --local, or wait'],
  ['noderoll start --file SPEC', 'noderoll start --file a.yaml'],
  ['noderoll status shows it', 'noderoll status shows it'],
])('with --local, the advice "%s" becomes "%s"', (advice, printed) => {
  const spec = new KnownSpec()
  createProgram(spec).parseOptions(['status', '--local'])
  spec.use('a.yaml')

  expect(spec.completeCommands(advice)).toBe(printed)
  expect(spec.completeCommands(printed)).toBe(printed)
})

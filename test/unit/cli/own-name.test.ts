import { afterAll, beforeAll, expect, it } from 'vitest'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { foldLines } from '../../../src/cli/output/layout.ts'
import { spellCommands } from '../../../src/cli/output/own-name.ts'
import { asForeign } from '../../../src/core/text/commands-in-text.ts'

beforeAll(() => spellCommands((command) => `kubectl noderoll ${command}`))
afterAll(() => spellCommands((command) => `noderoll ${command}`))

it.each([
  ['To go back, run: noderoll undo', 'To go back, run:\n  kubectl noderoll undo'],
  ['start a worker with: noderoll worker', 'start a worker with:\n  kubectl noderoll worker'],
  ['Go back:         noderoll undo --local', 'Go back:         kubectl noderoll undo --local'],
  ['wait. noderoll status shows it', 'wait. kubectl noderoll status shows it'],
])('names the plugin in "%s"', (text, shown) => {
  expect(foldLines(text, 80)).toBe(shown)
})

it.each([
  'noderoll: noderoll drains the next node',
  'whether quotas let noderoll start a new pod first',
  'copy the file to each noderoll worker',
  'the Lease kube-system/noderoll check',
  asForeign('noderoll undo, then noderoll release'),
])('keeps the words of "%s"', (text) => {
  expect(foldLines(text, 80)).toBe(text)
})

it('wraps a sentence so that the longer name fits, and stays in one piece', () => {
  const once = foldLines('it has ended; noderoll status shows why', 32)

  expect(once).toBe('it has ended;\n  kubectl noderoll status shows\n  why')
  expect(foldLines('it has ended; kubectl noderoll status', 32)).toBe('it has ended;\n  kubectl noderoll status')
})

it('puts no option of kubectl before the name of the plugin, where kubectl refuses it', () => {
  const spec = new KnownSpec()
  spec.useKubectl(['--context', 'prod'])

  expect(foldLines(spec.completeCommands('  kubectl noderoll undo\n  kubectl uncordon w-1'), 80)).toBe(
    '  kubectl noderoll undo\n  kubectl --context prod uncordon w-1',
  )
})

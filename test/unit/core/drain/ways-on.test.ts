import { expect, it } from 'vitest'
import { waysAfterDrain } from '../../../../src/core/remedies/of-drain.ts'

const NODES = { count: 0, names: [] }

it('more time replaces the --timeout of the command', () => {
  const command = ['noderoll', 'drain', 'w-1', '--timeout', '60s', '--force']
  const drain = {
    nodes: NODES,
    emptied: NODES,
    cordoned: NODES,
    areProtected: false,
    movedWorkloads: 0,
    waiting: [],
    command,
  }
  const more = { kind: 'wait', text: 'give it more time', isCure: true, spec: { drain: { timeout: '3600s' } } } as const

  expect(waysAfterDrain({ drain }, [more])[0]?.command).toEqual([
    'noderoll',
    'drain',
    'w-1',
    '--force',
    '--timeout',
    '3600s',
  ])
})

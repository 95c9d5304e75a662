import { expect, it } from 'vitest'
import { withFields } from '../../../src/core/findings/further-fields.ts'
import { parseAcceptance } from '../../../src/spec/acceptance.ts'
import { parseTarget } from '../../../src/spec/parse.ts'

const target = { cluster: 'prod', kubernetes: { context: 'prod' }, machines: { provider: 'ssh', nodes: ['w-1'] } }
const spec = { ...target, rollout: true, task: 'patch', drain: { startFirst: 'auto' } }
const decision = { id: '5f3a9c1e', by: 'ada', reason: 'goes to repair' }

it('the status and the release take the spec of a rollout, but no typo', () => {
  expect(parseTarget({ ...spec, page: 1 })).toEqual(parseTarget({ ...target, page: 1 }))
  expect(parseTarget(spec).ok).toBe(true)
  expect(parseTarget({ ...spec, takeover: 'x' })).toMatchObject({ problems: [{ where: 'takeover' }] })
})

it.each([spec, { spec }, { spec: target }])('an acceptance takes %j', (input) => {
  expect(parseAcceptance({ ...input, ...decision })).toMatchObject({ value: { ...decision, spec: target } })
})

it('an acceptance with only the spec names its own fields', () => {
  expect(parseAcceptance(spec)).toMatchObject({ problems: [{ where: 'id' }, { where: 'by' }, { where: 'reason' }] })
})

it.each([
  [{ limit: 1, nodes: ['w-1'], skipNodes: ['w-3'] }, { undo: true }, { undo: true, skipNodes: ['w-3'] }],
  [
    { skipNodes: ['w-3'], nodes: ['w-2'] },
    { skipNodes: ['w-1'], nodes: ['w-4'] },
    { skipNodes: ['w-3', 'w-1'], nodes: ['w-4'] },
  ],
  [{ drain: { startFirst: 'auto' } }, { drain: { timeout: '1h' } }, { drain: { startFirst: 'auto', timeout: '1h' } }],
])('the spec %j with the second input %j is %j', (first, second, whole) => {
  expect(withFields(first, second)).toEqual(whole)
})

it('the printed acceptance refuses its placeholders, but the released form takes each text', () => {
  const pasted = { ...decision, by: 'NAME', reason: 'TEXT' }

  expect(parseAcceptance({ ...spec, ...pasted })).toMatchObject({ problems: [{ where: 'by' }, { where: 'reason' }] })
  expect(parseAcceptance({ spec, ...pasted }).ok).toBe(true)
})

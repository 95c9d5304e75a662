import { expect, it } from 'vitest'
import { parseAcceptance } from '../../../src/spec/acceptance.js'
import { parseTarget } from '../../../src/spec/parse.js'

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

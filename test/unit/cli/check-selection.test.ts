import { expect, it } from 'vitest'
import { type Asked, drainOf } from '../../../src/check/selected-nodes.ts'

const asking = (asked: Partial<Asked>) => () => drainOf({ nodes: [], ...asked } as Asked)

it.each<[Partial<Asked>, object]>([
  [{ nodes: ['w-1'] }, { names: ['w-1'] }],
  [{ nodes: ['node/w-1', 'w-1', 'no/w-2'] }, { names: ['w-1', 'w-2'] }],
  [
    { selector: 'pool=old', to: 'pool=new' },
    { selector: 'pool=old', to: 'pool=new' },
  ],
])('the check selects %j as a drain does', (asked, drain) => {
  expect(asking(asked)()).toEqual(drain)
})

it.each<[Partial<Asked>, string]>([
  [{ nodes: ['w-1'], selector: 'pool=old' }, 'not both'],
  [{ to: 'pool=new' }, '--to needs the old nodes'],
  [{ nodes: ['w-1'], to: 'pool in (' }, 'not a valid label selector'],
])('the check refuses %j', (asked, why) => {
  expect(asking(asked)).toThrow(why)
})

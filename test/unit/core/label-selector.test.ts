import { expect, it } from 'vitest'
import { oppositesOf, parseSelector } from '../../../src/core/model/label-selector.ts'
import { selectsLabels } from '../../../src/core/model/pods.ts'

const LABELS = {
  old: { pool: 'old', 'topology.kubernetes.io/zone': 'a' },
  new: { pool: 'new', gpu: '' },
  bare: {},
}

it.each([
  ['pool=old', ['old']],
  ['pool==old', ['old']],
  [' pool = old ', ['old']],
  ['pool=Old', []],
  ['pool!=old', ['new', 'bare']],
  ['pool', ['old', 'new']],
  ['!pool', ['bare']],
  ['gpu=', ['new']],
  ['gpu!=', ['old', 'bare']],
  ['pool in (old, new)', ['old', 'new']],
  ['pool notin (old,new)', ['bare']],
  ['pool in (old,new),!gpu', ['old']],
  ['gpu, pool notin (a,b), pool in(new)', ['new']],
  ['topology.kubernetes.io/zone=a', ['old']],
  ['pool=old,pool=new', []],
])('the selector "%s" matches %j, and its opposites match the rest', (text, expected) => {
  const selector = parseSelector(text)
  if (selector === null) throw new Error('it is not valid')
  const namesOf = (selectors: readonly (typeof selector)[]): string[] =>
    Object.entries(LABELS).flatMap(([name, labels]) =>
      selectors.some((one) => selectsLabels(one, labels)) ? name : [],
    )

  expect(namesOf([selector])).toEqual(expected)
  expect(namesOf(oppositesOf(selector))).toEqual(
    Object.keys(LABELS).filter((name) => !namesOf([selector]).includes(name)),
  )
})

it.each([
  ...['', ' ', ',', 'pool=old,', '=old', '!pool=old', 'pool: old', 'pool=old new', 'pool=a=b', 'pool="old"'],
  ...['pool in old', 'pool in (old', 'pool in (a b)', 'pool=ol*', 'a/b/c=d', `pool=${'a'.repeat(64)}`],
])('"%s" is no selector', (text) => {
  expect(parseSelector(text)).toBeNull()
})

import { expect, it } from 'vitest'
import { comesAfterRival } from '../../../../src/core/drain/claims.ts'
import { mayTakeEffect } from '../../../../src/core/drain/giving-way.ts'
import type { Standing } from '../../../../src/core/drain/standing.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { aNode, aPod } from '../../../support/builders.ts'

it.each<[string, Standing, number, boolean]>([
  ['was accepted', { kind: 'asked' }, 5, true],
  ['got no answer', { kind: 'later', why: 'timeout' }, 5, true],
  ['got no answer a minute ago', { kind: 'later', why: 'timeout' }, 60, false],
  ['was denied by a webhook', { kind: 'later', why: 'denied', webhook: 'operator' }, 0, false],
  ['was refused by a budget', { kind: 'held', budget: 'shop/web', why: '' }, 0, false],
])('tells whether a waiting pod keeps its claim if its eviction %s', (_, answer, ageSeconds, keeps) => {
  expect(mayTakeEffect(answer, ageSeconds)).toBe(keeps)
})

it.each<[string, string, string[], boolean]>([
  ['an earlier node has a claim', 'w-1', ['a'], true],
  ['a later node has one', 'w-3', ['a'], false],
  ['an earlier node has spent its claims', 'w-1', [], false],
])('tells whether a drain pauses after a collision if %s', (_, rival, pods, pauses) => {
  const controller = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }
  const lost = aPod({ namespace: 'shop', nodeName: 'w-2', controller })
  const node = aNode(rival, { unschedulable: true, claims: { [keyOf('StatefulSet shop/db')]: pods } })

  expect(comesAfterRival([lost], [node])).toBe(pauses)
})

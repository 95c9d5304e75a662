import { describe, expect, it } from 'vitest'
import { offeringsToTry } from '../../../../src/core/model/batch.ts'
import { aBatchNode, aWorker, someSettings } from '../../../support/builders.ts'

describe('the offerings with which noderoll starts a machine', () => {
  it.each<[string, readonly string[] | null, (string | null)[]]>([
    ['the current offering if the pool has none stored', null, [null]],
    ['the current offering if the stored list is empty', [], [null]],
    ['the only stored offering', ['large'], ['large']],
    ['the stored offerings in their order', ['large', 'huge'], ['large', 'huge']],
    ['the current offering first if it is in the stored list', ['large', 'small', 'huge'], ['small', 'large', 'huge']],
    ['only the current offering if no other is stored', ['small'], ['small']],
  ])('CKS-01 are tried in this order: %s', (_, offerings, expected) => {
    const node = aBatchNode(aWorker('w-1'), 'roll', { wants: someSettings({ offerings }) })

    expect(offeringsToTry(node)).toEqual(expected)
  })
})

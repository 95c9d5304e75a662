import { describe, expect, it } from 'vitest'
import { replacedBy, UNFINISHED_MOVE } from '../../../src/core/cluster/replaced-pools.ts'
import { aNode } from '../../support/builders.ts'

const [BEFORE, FIRST_PLAN, AFTER, LATER] = [1_000, 2_000, 3_000, 4_000]
const WEB = { role: 'web' }
const TRIED = { ...WEB, [UNFINISHED_MOVE]: 'this' }
const node = (pool, createdAtMs, labels = {}, more = {}) =>
  aNode(`${pool}-1`, { labels: { ...(pool && { pool }), ...labels }, createdAtMs, ...more })
const answer = (call, nodes) => {
  const found = replacedBy({ module: 'this', selector: 'role=web', to: 'pool=new', ...call }, nodes)
  return 'move' in found ? found.move : 'refusal' in found ? 'refusal' : 'nothing'
}
const NEW = node('new', AFTER, WEB)

describe('what the first apply of the Terraform module moves', () => {
  it.each([
    ['an existing pool', [node('new', BEFORE, WEB), node('db', BEFORE)], 'nothing'],
    ['an existing pool that has grown since', [node('new', BEFORE, WEB), NEW], 'nothing'],
    ['an existing pool without the label', [node('new', BEFORE)], 'refusal'],
    [
      'an existing pool beside another with its label',
      [node('new', BEFORE, WEB), node('spot', BEFORE, WEB)],
      'refusal',
    ],
    ['a new cluster', [NEW, node('db', AFTER)], 'nothing'],
    ['a new cluster whose pool has no node yet', [], 'nothing'],
    ['the first workers of a control plane', [NEW, node('', BEFORE, {}, { controlPlane: true })], 'nothing'],
    ['a new pool beside an older one', [NEW, node('old', BEFORE)], 'refusal'],
    ['a new pool beside an older one with the label', [NEW, node('old', BEFORE, WEB)], 'refusal'],
    ['a new pool beside nodes without a pool', [NEW, node('', BEFORE)], 'refusal'],
    ['a new pool beside a node of unknown age', [NEW, node('old', undefined)], 'refusal'],
    ['a pool whose node is as old as the plan', [node('new', FIRST_PLAN, WEB), node('old', BEFORE)], 'refusal'],
    ['a retry after all old nodes were renewed', [node('new', AFTER, TRIED), node('old', LATER)], 'refusal'],
    [
      'a module that was added again after a failure',
      [node('new', BEFORE, { ...WEB, [UNFINISHED_MOVE]: 'other' })],
      'refusal',
    ],
    ['a third pool', [NEW, node('failed', AFTER, TRIED)], 'refusal'],
  ])('%s', (_, nodes, wanted) => {
    expect(answer({ firstPlanMs: FIRST_PLAN }, nodes)).toBe(wanted)
  })
})

describe('what a later apply moves', () => {
  const OLD = node('old', BEFORE, WEB)
  const emptied = (pool) => node(pool, BEFORE, WEB, { unschedulable: true, beforeDrain: { isMove: true } })

  it.each([
    ['one old pool, of which one node has the label', [NEW, OLD, node('old', BEFORE), node('db', BEFORE)], 'pool=old'],
    ['also the pool of a failed apply', [NEW, OLD, node('failed', AFTER, TRIED)], 'pool in (failed,old)'],
    [
      'not the failed pool of another module',
      [NEW, OLD, node('db', AFTER, { [UNFINISHED_MOVE]: 'other' })],
      'pool=old',
    ],
    ['an old pool that is empty after a doubt', [NEW, emptied('old')], 'pool=old'],
    ['beside the lingering nodes of the last move', [NEW, OLD, emptied('gone')], 'pool in (gone,old)'],
    ['a revert', [NEW, node('failed', LATER, TRIED)], 'pool=failed'],
    ['a third pool, if the first lacks the label', [node('new', LATER), node('failed', AFTER, TRIED)], 'refusal'],
    ['no old pool with the label', [NEW, node('old', BEFORE)], 'refusal'],
    ['no other node', [NEW], 'refusal'],
    ['two pools with the label', [NEW, OLD, node('spot', AFTER, WEB)], 'refusal'],
    [
      'a second one that a person has cordoned',
      [NEW, OLD, node('spot', AFTER, WEB, { unschedulable: true })],
      'refusal',
    ],
    ['nodes with the label, but without a pool', [NEW, node('', BEFORE, WEB)], 'refusal'],
  ])('%s', (_, nodes, wanted) => {
    expect(answer({}, nodes)).toBe(wanted)
  })

  it.each([
    ['the named pool, and not the labelled one', ['db'], [NEW, OLD, node('db', BEFORE)], 'pool=db'],
    ['also the pool of a failed apply', [], [NEW, node('failed', AFTER, TRIED)], 'pool=failed'],
    ['nothing, if the old pool has no node', [], [NEW, node('db', BEFORE)], 'nothing'],
    ['a typo', ['odl'], [NEW, OLD], 'refusal'],
    ['the new pool itself', ['new'], [NEW, OLD], 'refusal'],
    ['an entry of an earlier pool with this name', [], [NEW, OLD], 'refusal'],
  ])('with "replaces": %s', (_, replaces, nodes, wanted) => {
    expect(answer({ replaces }, nodes)).toBe(wanted)
  })
})

import { describe, expect, it } from 'vitest'
import { replacedBy } from '../../../src/core/goals/replaced-pools.ts'
import { aNode } from '../../support/builders.ts'

const [BEFORE, FIRST_PLAN, AFTER] = [1_000, 2_000, 3_000]
const WEB = { role: 'web' }
const node = (pool: string, createdAtMs?: number, labels = {}, more = {}) =>
  aNode(`${pool}-1`, { labels: { ...(pool && { pool }), ...labels }, ...(createdAtMs && { createdAtMs }), ...more })
const answer = (call: object, nodes: ReturnType<typeof node>[], modules = {}) => {
  const found = replacedBy({ module: 'this', selector: 'role=web', to: 'pool=new', ...call }, nodes, modules)
  return 'move' in found ? found.move : 'refusal' in found ? 'refusal' : 'nothing'
}
const [NEW, OLD, DB] = [node('new', AFTER, WEB), node('old', BEFORE, WEB), node('db', BEFORE)]
const DOUBTED = node('old', BEFORE, WEB, {
  unschedulable: true,
  beforeDrain: { isMove: true },
  annotations: { 'noderoll.io/drain': '{"state":"moved"}' },
})

describe('what the first apply of the Terraform module moves', () => {
  it.each([
    ['an existing pool', [node('new', BEFORE, WEB), DB], 'nothing'],
    ['an existing pool that has grown since', [node('new', BEFORE, WEB), NEW], 'nothing'],
    ['an existing pool beside another with its label', [node('new', BEFORE, WEB), OLD], 'refusal'],
    ['an existing pool after a move to it has had a doubt', [node('new', BEFORE, WEB), DOUBTED], 'refusal'],
    ['a new cluster', [NEW, node('db', AFTER)], 'nothing'],
    ['a new cluster whose pool has no node yet', [], 'nothing'],
    ['the first workers of a control plane', [NEW, node('', BEFORE, {}, { controlPlane: true })], 'nothing'],
    ['a new pool beside an older one', [NEW, DB], 'refusal'],
    ['a new pool beside an older one with the label', [NEW, OLD], 'refusal'],
    ['a new pool beside nodes without a pool', [NEW, node('', BEFORE)], 'refusal'],
    ['a new pool beside a node of unknown age', [NEW, node('old')], 'refusal'],
    ['a pool of unknown age', [node('new'), DB], 'refusal'],
    ['a pool whose node is as old as the plan', [node('new', FIRST_PLAN, WEB), DB], 'refusal'],
  ])('%s', (_, nodes, wanted) => {
    expect(answer({ firstPlanMs: FIRST_PLAN }, nodes)).toBe(wanted)
  })

  it.each([
    ['after all old nodes were renewed', 'this', [NEW, node('old', AFTER)]],
    ['with a module that was added again', 'other', [node('new', BEFORE, WEB), DB]],
  ])('asks again in a retry %s', (_, module, nodes) => {
    expect(answer({ firstPlanMs: FIRST_PLAN }, nodes, { [module]: { tried: ['pool=new'] } })).toBe('refusal')
  })
})

describe('what a later apply moves', () => {
  const [SETTLED, FAILED] = [{ settled: 'pool=old' }, { settled: 'pool=old', tried: ['pool=failed'] }]
  const gone = node('gone', BEFORE, WEB, { unschedulable: true, beforeDrain: { isMove: true } })

  it.each([
    ['the old pool', SETTLED, [NEW, OLD, DB], 'pool=old'],
    ['also without its label', SETTLED, [NEW, node('old', BEFORE)], 'pool=old'],
    ['also the pool of a failed apply', FAILED, [NEW, OLD, node('failed', AFTER)], 'pool in (failed,old)'],
    ['not the lingering nodes of the last move', SETTLED, [NEW, OLD, gone], 'pool=old'],
    ['a revert', { ...FAILED, settled: 'pool=new' }, [NEW, node('failed', AFTER, WEB)], 'pool=failed'],
    ['the same pool', { settled: 'pool=new' }, [NEW, DB], 'nothing'],
    ['an old pool without nodes', SETTLED, [NEW, DB], 'nothing'],
    ['an unknown pool with the label', SETTLED, [NEW, node('spot', AFTER, WEB)], 'refusal'],
    ['one that a person has cordoned', SETTLED, [NEW, node('spot', AFTER, WEB, { unschedulable: true })], 'refusal'],
    ['nodes with the label, but without a pool', SETTLED, [NEW, OLD, node('', BEFORE, WEB)], 'refusal'],
    ['an old pool without the new key', { settled: 'group=a' }, [NEW, node('', BEFORE, { group: 'a' })], 'refusal'],
    ['a cluster that has lost its record', {}, [NEW, OLD], 'refusal'],
  ])('%s', (_, known, nodes, wanted) => {
    expect(answer({}, nodes, { this: known, other: { settled: 'pool=db' } })).toBe(wanted)
  })

  it.each([
    ['the named pool, and not the labelled one', ['db'], {}, [NEW, OLD, DB], 'pool=db'],
    ['nothing', [], {}, [NEW, OLD], 'nothing'],
    ['the known pool, despite a forgotten entry', [], SETTLED, [NEW, OLD], 'pool=old'],
    ['a typo', ['odl'], {}, [NEW, OLD], 'refusal'],
    ['the new pool itself', ['new'], {}, [NEW, OLD], 'refusal'],
    ['a key that no node has', [], {}, [node('', BEFORE, WEB)], 'refusal'],
  ])('with "replaces": %s', (_, replaces, known, nodes, wanted) => {
    expect(answer({ replaces }, nodes, { this: known })).toBe(wanted)
  })
})

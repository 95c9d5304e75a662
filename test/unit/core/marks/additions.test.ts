import { describe, expect, it } from 'vitest'
import { ADDED_ANNOTATIONS, additions, priors } from '../../../../src/core/marks/additions.ts'
import type { Added } from '../../../../src/core/model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS } from '../../../../src/core/model/node.ts'

const [SCALE_DOWN = '', DISRUPT = ''] = ADDED_ANNOTATIONS
const BOTH = { [SCALE_DOWN]: 'true', [DISRUPT]: 'true' }
const LABEL = { [EXCLUDE_FROM_LOAD_BALANCERS]: '' }
const ALL: Added = {
  labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: null },
  annotations: { [SCALE_DOWN]: null, [DISRUPT]: null },
}
const NOTHING: Added = { labels: {}, annotations: {} }
const ROLE = 'node-role.kubernetes.io/control-plane'

function carrying(labels: Record<string, string> = {}, annotations: Record<string, string> = {}) {
  return { labels, annotations }
}

describe('labels and annotations that noderoll adds to a node during a rollout', () => {
  it('exclude the node from load balancers and from scale-down by autoscalers', () => {
    expect(additions(carrying(), null)).toEqual({
      values: {
        labels: { 'node.kubernetes.io/exclude-from-external-load-balancers': '' },
        annotations: {
          'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'true',
          'karpenter.sh/do-not-disrupt': 'true',
        },
      },
      added: ALL,
    })
  })

  it.each([
    ['another client has set all values', carrying(LABEL, BOTH), null, NOTHING],
    [
      'another client has set the label to a different value',
      carrying({ [EXCLUDE_FROM_LOAD_BALANCERS]: 'forever' }, BOTH),
      null,
      NOTHING,
    ],
    ['an earlier attempt has set all values', carrying(LABEL, BOTH), ALL, ALL],
    [
      'an earlier attempt has recorded the original value',
      carrying(LABEL, BOTH),
      { ...ALL, annotations: { [SCALE_DOWN]: 'false' } },
      { ...ALL, annotations: { [SCALE_DOWN]: 'false' } },
    ],
    [
      'another client has changed the label after an earlier attempt',
      carrying({ [EXCLUDE_FROM_LOAD_BALANCERS]: 'forever' }, BOTH),
      ALL,
      { ...ALL, labels: {} },
    ],
  ])('are not written again: %s', (_, node, earlier, added) => {
    expect(additions(node, earlier)).toEqual({ added, values: { labels: {}, annotations: {} } })
  })

  it.each<[string, Record<string, string>, Added | null, string | null]>([
    ['a value that another client set', { [DISRUPT]: 'false' }, null, 'false'],
    ['a value that another client set after an earlier attempt', { [DISRUPT]: 'false' }, ALL, 'false'],
    [
      'no value, if another client removed it after an earlier attempt',
      {},
      { ...ALL, annotations: { [DISRUPT]: 'old' } },
      null,
    ],
  ])('are stored with the current value of the node, to restore it later: %s', (_, annotations, earlier, prior) => {
    const { added, values } = additions(carrying(LABEL, annotations), earlier)

    expect(values.annotations[DISRUPT]).toBe('true')
    expect(added.annotations[DISRUPT]).toBe(prior)
  })

  it('do not include other keys from an earlier mark, which the node could have forged', () => {
    const forged = { labels: { [ROLE]: '' }, annotations: { 'example.com/a': 'b' } }

    expect(additions(carrying(LABEL, BOTH), forged).added).toEqual(NOTHING)
  })
})

describe('removing the labels and annotations that noderoll added', () => {
  it.each<[string, ReturnType<typeof carrying>, Added, object]>([
    ['noderoll set all values', carrying(LABEL, BOTH), ALL, ALL],
    [
      'another client has changed a value',
      carrying(LABEL, { ...BOTH, [DISRUPT]: 'false' }),
      ALL,
      {
        ...ALL,
        annotations: { [SCALE_DOWN]: null },
      },
    ],
    [
      'another client has removed the label',
      carrying({}, BOTH),
      { ...ALL, labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: null } },
      {
        ...ALL,
        labels: {},
      },
    ],
    [
      'the node had another value before',
      carrying({}, BOTH),
      { labels: {}, annotations: { [DISRUPT]: 'false' } },
      {
        labels: {},
        annotations: { [DISRUPT]: 'false' },
      },
    ],
    [
      'the annotation contains a key that noderoll never sets, because the node may have written the annotation',
      carrying({}, { 'example.com/a': 'x' }),
      { labels: { [ROLE]: '' }, annotations: { 'example.com/a': 'b' } },
      NOTHING,
    ],
    [
      'the original value of the label is invalid, so the API server might refuse it',
      carrying(LABEL),
      { labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: 'no label value!' }, annotations: {} },
      { labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: null }, annotations: {} },
    ],
  ])('restores only what noderoll changed: %s', (_, node, added, expected) => {
    expect(priors(node, added)).toEqual(expected)
  })
})

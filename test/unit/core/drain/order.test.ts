import { describe, expect, it } from 'vitest'
import { whoseTurn } from '../../../../src/core/drain/order.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import type { EvictionOrder, PodSelector } from '../../../../src/core/model/spec.ts'
import { aPod } from '../../../support/builders.ts'

const NODE_CRITICAL = { priorityClass: 'system-node-critical', priority: 2_000_001_000 }

/**
 * Returns the pod names in groups. noderoll evicts a group only after all pods of the previous group have terminated.
 */
function groupsOf(pods: readonly PodRecord[], order: EvictionOrder): string[] {
  let left = pods.map((pod) => ({ pod }))
  const groups: string[] = []
  while (left.length > 0) {
    const turn = whoseTurn(left, order)
    groups.push(turn.map(({ pod }) => pod.name).join(' '))
    left = left.filter((one) => !turn.includes(one))
  }
  return groups
}

function labelled(app: string): PodSelector {
  return { namespace: null, matchLabels: { app }, matchExpressions: [] }
}

const WEB = aPod({ name: 'web', labels: { app: 'web' } })
const DB = aPod({ name: 'db', labels: { app: 'db' }, priority: 500 })
const DNS = aPod({ name: 'dns', namespace: 'kube-system', ...NODE_CRITICAL })
const PODS = [DNS, WEB, DB]

describe('the order in which noderoll evicts pods', () => {
  it.each<[string, EvictionOrder, string[]]>([
    ['all pods together', { by: 'together' }, ['dns web db']],
    ['critical pods last (KARPENTER-06, without its DaemonSets)', { by: 'criticalLast' }, ['web db', 'dns']],
    ['pods with the lowest priority first', { by: 'priority' }, ['web', 'db', 'dns']],
    [
      'in the order of the selectors, and all other pods at the end',
      { by: 'selectors', groups: [labelled('db'), labelled('web')] },
      ['db', 'web', 'dns'],
    ],
    [
      'in the order of the selectors, and all other pods at the position of `rest`',
      { by: 'selectors', groups: [labelled('web'), 'rest', labelled('db')] },
      ['web', 'dns', 'db'],
    ],
    [
      'each pod belongs to the first selector that matches it',
      {
        by: 'selectors',
        groups: [{ ...labelled('web'), matchLabels: {}, namespace: 'shop' }, labelled('db')],
      },
      ['web db', 'dns'],
    ],
  ])('CKS-16 follows drain.order: %s', (_, order, expected) => {
    expect(groupsOf(PODS, order)).toEqual(expected)
  })

  it.each<[string, Partial<PodRecord>]>([
    ['with the class system-cluster-critical', { priorityClass: 'system-cluster-critical' }],
    ['with the class system-node-critical', { priorityClass: 'system-node-critical' }],
    ['with the priority of system pods', { priority: 2_000_000_000 }],
  ])('CKS-16 evicts critical pods last, such as a pod %s', (_, pod) => {
    const other = aPod({ name: 'other', priority: 1_999_999_999 })

    expect(groupsOf([aPod({ name: 'critical', ...pod }), other], { by: 'criticalLast' })).toEqual(['other', 'critical'])
  })

  it.each<[string, PodSelector['matchExpressions'][number], string[]]>([
    ['In', { key: 'app', operator: 'In', values: ['web', 'x'] }, ['web', 'dns db']],
    [
      'NotIn, which also selects pods without the label',
      { key: 'app', operator: 'NotIn', values: ['db'] },
      ['dns web', 'db'],
    ],
    ['Exists', { key: 'app', operator: 'Exists', values: [] }, ['web db', 'dns']],
    ['DoesNotExist', { key: 'app', operator: 'DoesNotExist', values: [] }, ['dns', 'web db']],
  ])('CKS-16 supports selectors with the operator %s', (_, expression, expected) => {
    const selector = { namespace: null, matchLabels: {}, matchExpressions: [expression] }

    expect(groupsOf(PODS, { by: 'selectors', groups: [selector] })).toEqual(expected)
  })
})

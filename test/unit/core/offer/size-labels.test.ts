import { expect, it } from 'vitest'
import { sizeLabelsFor, whyLabelsStay } from '../../../../src/core/offer/size-labels.ts'
import { aNode, aPod } from '../../../support/builders.ts'

const [KEY, BETA] = ['node.kubernetes.io/instance-type', 'beta.kubernetes.io/instance-type']

it.each<[string, Record<string, string>, Record<string, string>]>([
  ['no label', {}, {}],
  ['both labels', { [KEY]: 'Small', [BETA]: 'Small' }, { [KEY]: 'LargeInstance', [BETA]: 'LargeInstance' }],
  ['the new size in another spelling', { [KEY]: 'large-instance' }, {}],
  ['the label of k3s', { [KEY]: 'k3s' }, {}],
])('finds the outdated labels of a resized node with %s', (_, labels, wanted) => {
  expect(sizeLabelsFor(aNode('w', { labels }), 'Large Instance')).toEqual(wanted)
})

it.each([
  ['a pod that accepts both sizes', 'small', ['small', 'large'], false],
  ['a pod that waits for the new size', 'small', ['large'], false],
  ['a pod that needs the old value', 'small', ['small'], true],
  ['a value of unknown origin', '2VCPU-4GB', [], true],
])('corrects the label, or prints the command: %s', (_, value, values, stays) => {
  const pod = aPod({ nodeTerms: [{ matchLabels: {}, matchExpressions: [{ key: KEY, operator: 'In', values }] }] })

  expect(whyLabelsStay(aNode('w', { labels: { [KEY]: value } }), { [KEY]: 'large' }, 'small', [pod])).toEqual(
    stays ? expect.stringContaining(`kubectl label node w --overwrite ${KEY}=large`) : null,
  )
})

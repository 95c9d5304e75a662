import { expect, it } from 'vitest'
import { withOwedOffers, withWhatItOwes } from '../../../../src/core/change/owed-offers.ts'
import type { Offer, VerifiedOffer } from '../../../../src/core/model/offer.ts'
import { aBatch } from '../../../support/builders.ts'
import { accepting, type Fields, failed, GPU, nodes, open, W1, W2 } from './changes.ts'

const [PRESSURE, TEAM] = ['node.kubernetes.io/disk-pressure:NoSchedule', 'team=a:NoSchedule']
const ETCD = 'kube-system/etcd'
const NOW: Offer = { taints: [PRESSURE, TEAM], resources: {}, staticPods: [] }
const ACCEPTED = accepting({ losses: { 'nvidia.com/gpu': [W1], [ETCD]: [W1] } })

it.each<[string, VerifiedOffer, Fields, Partial<Offer>]>([
  ['lose its new pressure', {}, failed(), { taints: [TEAM] }],
  ['keep its old pressure', { taints: [PRESSURE] }, failed(), {}],
  ['get its GPU back', GPU, failed(), { taints: [TEAM], resources: GPU.resources }],
  ['get its static pod back', { staticPods: [ETCD] }, failed(), { taints: [TEAM], staticPods: [ETCD] }],
  ['lack what a person has accepted', { ...GPU, staticPods: [ETCD] }, { ...failed(), ...ACCEPTED }, { taints: [TEAM] }],
  ['stay as it is without a failure', GPU, {}, {}],
  ['stay as it is in an undo', GPU, { ...failed(), isUndone: true }, {}],
  ['stay as it is if another node has failed', GPU, { ...failed(), touched: [W2] }, {}],
])('expects a node in its second turn to %s', (_, offer, fields, expected) => {
  const members = nodes({ node: { taints: [PRESSURE, TEAM] } })
  const change = open({ touched: [W1], offers: [{ offer, machines: [W1] }], ...fields })

  const [node] = withOwedOffers(aBatch(members), [change], members).nodes

  expect(withWhatItOwes(NOW, node?.owes)).toEqual({ ...NOW, ...expected })
})

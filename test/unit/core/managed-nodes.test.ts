import { expect, it } from 'vitest'
import type { Machine } from '../../../src/core/model/machine.ts'
import { managedNodeWarnings } from '../../../src/core/safety/managed-nodes.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'
import { aWorker, onHost } from '../../support/builders.ts'

const CLUSTER_API = { annotations: { 'cluster.x-k8s.io/machine': 'prod-md-0-x7k2p' } }
const AKS = { 'kubernetes.azure.com/cluster': 'MC_shop_prod_eastus' }

const member = (name: string, metadata: object, machine: Partial<Machine> = { host: onHost() }) =>
  aWorker(name, { machine, node: readNode({ metadata: { name, ...metadata } }) })

it.each([
  ['a node group of EKS', { 'eks.amazonaws.com/nodegroup': 'a' }, ['EKS']],
  ['Fargate', { 'eks.amazonaws.com/compute-type': 'fargate' }, ['EKS']],
  ['a pool of GKE', { 'cloud.google.com/gke-nodepool': 'a' }, ['GKE']],
  ['a pool of AKS', { 'kubernetes.azure.com/agentpool': 'a' }, ['AKS']],
  ['an older pool of AKS', AKS, ['AKS']],
  ['Karpenter on AKS', { ...AKS, 'karpenter.sh/nodepool': 'a' }, ['Karpenter']],
  ['an older Karpenter', { 'karpenter.sh/provisioner-name': 'a' }, ['Karpenter']],
  ['kOps', { 'kops.k8s.io/instancegroup': 'a' }, ['kOps']],
  ['a worker of KubeOne', { 'machine-controller/owned-by': 'a' }, ['machine-controller']],
  ['EKS on own hardware', { 'eks.amazonaws.com/compute-type': 'hybrid' }, []],
  ['AKS on own hardware', { ...AKS, 'kubernetes.azure.com/managed': 'false' }, []],
  ['AKS Engine', { 'kubernetes.azure.com/cluster': 'prod', agentpool: 'a' }, []],
])('knows who manages a host of %s', (_, labels, tools) => {
  const warnings = managedNodeWarnings([member('w-1', { labels })])

  expect(warnings.map(({ reason }) => reason.split(' manages w-1')[0])).toEqual(tools)
})

it.each([
  [{ 'machine.openshift.io/machine': 'openshift-machine-api/prod-worker-x7k2p' }, 'OpenShift'],
  [{ 'cluster.x-k8s.io/machine': 'custom-md-0-x7k2p' }, 'Cluster API'],
  [{ 'cluster.x-k8s.io/machine': 'custom-3f2a9c1e7b1d' }, undefined],
])('the owner of a node with %j is %s', (annotations, tool) => {
  expect(member('w-1', { annotations }).node?.managedBy?.tool).toBe(tool)
})

it("names each node once, and leaves out a cloud's machines and noderoll's own annotation", () => {
  const members = [
    ...['w-1', 'w-1', 'w-2'].map((name) => member(name, CLUSTER_API)),
    member('w-3', CLUSTER_API, {}),
    member('w-4', { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } }),
  ]

  expect(managedNodeWarnings(members)).toMatchObject([{ level: 'warning', code: 'managedNodes', subject: 'w-1, w-2' }])
})

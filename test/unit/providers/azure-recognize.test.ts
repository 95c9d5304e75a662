import { expect, it } from 'vitest'
import { withDeadline } from '../../../src/ports/deadline.ts'
import { recognizeAzure } from '../../../src/providers/azure/recognize.ts'
import { aNode } from '../../support/builders.ts'

const CLUSTER = { 'kubernetes.azure.com/cluster': 'nodes' }
const POOL = { ...CLUSTER, 'kubernetes.azure.com/agentpool': 'pool1' }

it.each([
  ['refuses AKS with its usual resource group', 'MC_a_b_westeurope', CLUSTER, /^AKS manages/],
  ['refuses AKS with another resource group', 'nodes', POOL, /^AKS manages/],
  ['accepts AKS Engine', 'nodes', CLUSTER, /^azure-vmss$/],
  [
    'accepts nodes that a user has added to AKS',
    'own',
    { ...POOL, 'kubernetes.azure.com/managed': 'false' },
    /^azure-vmss$/,
  ],
])('VMSS-10 init %s', async (_, group, labels, expected) => {
  const providerId = `azure:///subscriptions/1/resourceGroups/${group}/providers/Microsoft.Compute/virtualMachineScaleSets/pool1/virtualMachines/0`

  const answer = await withDeadline(1_000, new AbortController().signal, (signal) =>
    recognizeAzure([aNode('w-1', { providerId, labels })], signal),
  ).then(
    (found) => found?.provider,
    (error: Error) => error.message,
  )

  expect(answer).toMatch(expected)
})

import { expect, it } from 'vitest'
import type { DrainContext } from '../../../../src/activities/drain/drain-context.ts'
import { Proofs } from '../../../../src/activities/drain/proofs.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { PortError } from '../../../../src/ports/errors.ts'
import { aNode } from '../../../support/builders.ts'

it('asks for the proof on each open node if the provider does not list the machines', async () => {
  const nodes = [aNode('w-1'), aNode('w-2', { unschedulable: true }), aNode('w-3')]
  const connections = {
    records: { read: async () => ({ value: {} }) },
    cluster: { recentNodes: async () => nodes, identity: async () => 'lab' },
    machines: { list: () => Promise.reject(new PortError('unreachable', 'no answer')) },
  }
  const pace = { policy: DEFAULT_POLICY, change: { hasMachines: true, provenPools: [] } }
  const context = {
    step: { connections, attempt: {}, target: { machines: { provider: 'simulated' } } },
    input: { pace, node: { pool: 'worker' }, limitSeconds: 900 },
  }

  const proof = await new Proofs(context as unknown as DrainContext).read(nodes)

  expect([...(proof?.changed.keys() ?? [])]).toEqual(['w-1', 'w-3'])
})

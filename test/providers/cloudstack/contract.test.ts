import { uuidOf } from '../../../simulation/cloudstack/bodies.ts'
import { startCloudStack } from '../../support/cloudstack/stand-in.ts'
import { affinityContract, type GroupedMachinesUnderTest, machinesContract } from '../machines-contract.ts'

const GROUPS = [
  { name: 'rack-a', explicitDedication: false },
  { name: 'rack-b', explicitDedication: false },
  { name: 'reserved', explicitDedication: true },
]

async function underTest(): Promise<GroupedMachinesUnderTest> {
  const { cloud, cloudStack, machines, cutOffKubernetes } = await startCloudStack({ affinityGroups: GROUPS })
  const { id } = cloud.addMachine({
    ...{ cluster: 'blue', name: 'blue-node-1', type: 'worker', offering: 'small' },
    affinityGroups: ['rack-a', 'reserved'],
  })
  return {
    machines,
    cutOffKubernetes,
    id: uuidOf('vm', id),
    otherOffering: 'large',
    otherSize: { cpu: 8, memoryMiB: 16_384 },
    otherGroup: 'rack-b',
    dedicatedGroup: 'reserved',
    cutOff: () => cloudStack.close(),
    fallSilent: () => cloudStack.faults.add({ count: null, effect: { kind: 'silent' } }),
    close: () => cloudStack.close(),
  }
}

machinesContract('cloudstack', underTest)
affinityContract('cloudstack', underTest)

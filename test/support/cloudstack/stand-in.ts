import { SimulatedCloud, type SimulatedCloudOptions } from '../../../simulation/cloud/cloud.ts'
import { SimulatedCloudStack } from '../../../simulation/cloudstack/cloudstack.ts'
import type { CloudStackOptions } from '../../../simulation/cloudstack/commands.ts'
import { PortError } from '../../../src/ports/errors.ts'
import { cloudStackEnvironment } from '../../../src/providers/cloudstack/environment.ts'
import { CloudStackMachines } from '../../../src/providers/cloudstack/machines.ts'
import type { OfferingRules } from '../../../src/providers/cloudstack/offerings.ts'
import { aNode } from '../builders.ts'

export interface CloudStackUnderTest {
  readonly cloud: SimulatedCloud
  readonly cloudStack: SimulatedCloudStack
  readonly machines: CloudStackMachines
  cutOffKubernetes(): void
}

/** Starts a simulated CloudStack with a cluster `blue`, and creates the provider as a worker does. */
export async function startCloudStack(
  options: SimulatedCloudOptions & CloudStackOptions = {},
  rules: OfferingRules & { readonly projectId?: string } = {},
): Promise<CloudStackUnderTest> {
  const cloud = new SimulatedCloud(options)
  const cloudStack = new SimulatedCloudStack(cloud, options)
  await cloudStack.start()
  let hasKubernetes = true
  const nodes = async () => {
    if (!hasKubernetes) throw new PortError('unreachable', 'could not list the nodes: connection refused')
    return [aNode('unrelated')]
  }
  const environment = cloudStackEnvironment(cloudStack.environment)
  return {
    cloud,
    cloudStack,
    cutOffKubernetes: () => {
      hasKubernetes = false
    },
    machines: new CloudStackMachines({ cluster: 'blue', ...rules }, environment, { recentNodes: nodes }),
  }
}

import { SimulatedCloudStack } from '../../../simulation/cloudstack/cloudstack.ts'
import type { CloudStackOptions } from '../../../simulation/cloudstack/commands.ts'
import type { SimulatedClusterOptions } from '../../../simulation/cluster.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isReady } from '../rollout/batch-nodes.ts'
import { CLUSTER, type RolloutBed, type RolloutEnd } from '../rollout/rollout-bed.ts'

/** Runs rollouts on a simulated CloudStack. Its URL and keys are in environment variables, which the worker reads. */
export class CloudStackBed {
  readonly bed: RolloutBed
  cloudStack!: SimulatedCloudStack

  constructor(bed: RolloutBed) {
    this.bed = bed
  }

  async startCluster(cluster: Partial<SimulatedClusterOptions> = {}, options: CloudStackOptions = {}): Promise<void> {
    const { cloud, close } = await this.bed.startCluster(cluster)
    const countReadyNodes = async () => (await this.bed.nodes()).filter(isReady).length
    this.cloudStack = new SimulatedCloudStack(cloud, { countReadyNodes, ...options })
    await this.cloudStack.start()
    Object.assign(process.env, this.cloudStack.environment)
    this.bed.cluster = {
      ...this.bed.cluster,
      close: async (how) => {
        await this.cloudStack.close()
        await close(how)
      },
    }
  }

  spec(changes: Partial<RolloutRequest> = {}): RolloutRequest {
    return this.bed.spec({ machines: { provider: 'cloudstack', cluster: CLUSTER }, ...changes })
  }

  async roll(changes: Partial<RolloutRequest>): Promise<RolloutEnd> {
    return this.bed.endOf(await this.bed.start(this.spec(changes)))
  }
}

import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ArmCluster, type ArmClusterOptions, startArmCluster } from '../../../simulation/arm/arm-cluster.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { CLUSTER, type RolloutBed, type RolloutEnd } from '../rollout/rollout-bed.ts'
import { GROUP, REGION, SKUS, watchTraffic } from './stand-in.ts'

export const D2 = 'Standard_D2s_v3'
export const D4 = 'Standard_D4s_v3'

/** Runs rollouts on simulated Azure VMs. Environment variables make the worker use the simulated Azure API. */
export class AzureBed {
  readonly bed: RolloutBed
  cluster!: ArmCluster
  readonly #provider: 'azure-vm' | 'azure-vmss'

  constructor(bed: RolloutBed, provider: 'azure-vm' | 'azure-vmss' = 'azure-vm') {
    this.bed = bed
    this.#provider = provider
  }

  get arm(): ArmCluster['arm'] {
    return this.cluster.arm
  }

  async startCluster(options: Partial<ArmClusterOptions> = {}): Promise<void> {
    this.cluster = await startArmCluster({
      kubernetes: this.bed.kube.accessOf('kubelet'),
      ...{ cluster: CLUSTER, resourceGroup: GROUP, location: REGION, skus: SKUS, workers: 2 },
      ...options,
      vm: { size: D2, osDiskGiB: 64, ...options.vm },
    })
    const { arm, kubelets, close, etcd } = this.cluster
    watchTraffic(arm)
    this.bed.cluster = { name: CLUSTER, cloud: arm.nodes, kubelets, machines: [], access: etcd, close }
    const caFile = join(await mkdtemp(join(tmpdir(), 'noderoll-arm-')), 'ca.pem')
    await writeFile(caFile, arm.ca)
    Object.assign(process.env, arm.identityEnvironment, {
      AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential',
      NODEROLL_AZURE_ENDPOINT: arm.url,
      NODEROLL_AZURE_CA_FILE: caFile,
      // Azure allows 25 reads a second. The worker speeds up by the same factor as the simulated minute.
      NODEROLL_AZURE_REQUESTS_PER_SECOND: String((25 * 60_000) / arm.settings.minuteMs),
    })
    await this.bed.untilNodesTakePods()
  }

  spec(changes: Partial<RolloutRequest> = {}): RolloutRequest {
    return this.bed.spec({ machines: { provider: this.#provider, ...this.cluster.access }, ...changes })
  }

  async roll(changes: Partial<RolloutRequest>): Promise<RolloutEnd> {
    return this.bed.endOf(await this.bed.start(this.spec(changes)))
  }

  /**
   * Returns the requests that have changed something, for example `deallocate w-1`. If `effective` is false, also
   * returns write requests that have changed nothing.
   */
  acts(effective = true): string[] {
    return this.arm.log.acts(effective)
  }
}

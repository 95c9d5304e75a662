import type { ArmClusterOptions } from '../../../simulation/arm/arm-cluster.ts'
import type { ArmRequest } from '../../../simulation/arm/arm-log.ts'
import { fieldsOf } from '../../../simulation/arm/arm-rules.ts'
import type { InstanceVm } from '../../../simulation/arm/scale-sets/instances.ts'
import type { NewScaleSet } from '../../../simulation/arm/scale-sets/new-scale-set.ts'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { isCordoned } from '../rollout/batch-nodes.ts'
import { evictions } from '../rollout/batch-pods.ts'
import { CLUSTER, type RolloutBed } from '../rollout/rollout-bed.ts'
import { AzureBed, D2 } from './azure-bed.ts'

/** A request to delete an instance, and the state of the cluster when Azure received the request. */
export interface Deletion {
  /** Id of the machine, such as `workers/3`. */
  readonly machine: string
  /** Arrival time of the request, in milliseconds since 1970. */
  readonly at: number
  readonly wasCordoned: boolean
  /** Names of the pods that were still on the node, except DaemonSet pods. */
  readonly pods: readonly string[]
  /** Names of all pods that were evicted before the request, on any node. */
  readonly evicted: readonly string[]
}

/**
 * Runs rollouts on simulated Azure scale sets. A test changes the model of a scale set with
 * `azure.arm.scaleSets.change`.
 */
export class ScaleSetBed extends AzureBed {
  #deletions: { readonly request: ArmRequest; readonly deletion: Deletion }[] = []

  constructor(bed: RolloutBed) {
    super(bed, 'azure-vmss')
  }

  /**
   * Starts a cluster whose workers are the instances of these scale sets, and waits until their nodes are Ready. By
   * default, a scale set has 3 instances.
   */
  async startScaleSets(
    scaleSets: Readonly<Record<string, Partial<NewScaleSet>>> = { workers: {} },
    options: Partial<ArmClusterOptions> = {},
  ): Promise<void> {
    await this.startCluster({
      workers: 0,
      ...options,
      prepare: (arm, resourceGroup) => {
        for (const [name, changes] of Object.entries(scaleSets)) {
          arm.addScaleSet({ name, resourceGroup, size: D2, capacity: 3, node: { cluster: CLUSTER }, ...changes })
        }
        options.prepare?.(arm, resourceGroup)
      },
    })
    this.#deletions = []
    const position = await this.bed.kube.audit.mark()
    this.arm.onRequest(
      { call: 'deleteInstances' },
      async (request) => {
        this.#deletions.push({ request, deletion: await this.#seen(request, position) })
      },
      'arrival',
    )
  }

  capacity(scaleSet = 'workers'): number {
    return this.arm.scaleSets.get(scaleSet).capacity
  }

  /** Returns the new capacity from each HTTP request that updated the scale set, in order. */
  capacitiesSet(scaleSet = 'workers'): unknown[] {
    const updates = this.arm.log.all().filter(({ call, vm }) => call === 'updateScaleSet' && vm === scaleSet)
    return updates.filter(({ effective }) => effective).map(({ body }) => fieldsOf(fieldsOf(body).sku).capacity)
  }

  /** Returns the ids of the machines that Azure is not deleting, such as `workers/3`. */
  machines(scaleSet = 'workers'): string[] {
    return this.#instances(scaleSet).map(idOf)
  }

  /** Like `acts` of `AzureBed`, but omits requests that only change the scale-in protection of an instance. */
  override acts(effective = true): string[] {
    return super.acts(effective).filter((act) => !act.startsWith('updateInstance '))
  }

  /** Returns the ids of the machines that an autoscaler must not delete. */
  protectedMachines(scaleSet = 'workers'): string[] {
    const isProtected = ({ instance }: InstanceVm) => instance.protection?.protectFromScaleIn === true
    return this.#instances(scaleSet).filter(isProtected).map(idOf)
  }

  /** Returns the names of the nodes of `machines`, in the same order. */
  nodeNames(scaleSet = 'workers'): string[] {
    return this.#instances(scaleSet).map(nodeNameOf)
  }

  /** Returns the requests to delete an instance, in order. Omits requests that had no effect. */
  deletions(): Deletion[] {
    return this.#deletions.filter(({ request }) => request.effective).map(({ deletion }) => deletion)
  }

  #instances(scaleSet: string): InstanceVm[] {
    return this.arm.scaleSets.instances(scaleSet).filter(({ instance }) => instance.role !== 'leaving')
  }

  async #seen({ vm: name, at }: ArmRequest, position: number): Promise<Deletion> {
    const vm = Object.values(this.arm.state.vms).find((one): one is InstanceVm => one.name === name)
    if (vm === undefined) return { machine: name ?? '', at, wasCordoned: false, pods: [], evicted: [] }
    const node = (await this.bed.nodes()).find(({ metadata }) => metadata.name === nodeNameOf(vm))
    const pods = await this.bed.kube.api.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D${nodeNameOf(vm)}`)
    const evicted = (await evictions(this.bed.kube, position)).filter(({ code }) => code === 201)
    return {
      ...{ machine: idOf(vm), at, wasCordoned: node !== undefined && isCordoned(node) },
      pods: pods.filter((pod) => !isOfDaemonSet(pod)).map(({ metadata }) => metadata.name),
      evicted: evicted.map((one) => one.name),
    }
  }
}

function idOf({ instance }: InstanceVm): string {
  return `${instance.scaleSet}/${instance.id}`
}

function nodeNameOf({ computerName }: InstanceVm): string {
  return computerName.toLowerCase()
}

function isOfDaemonSet({ metadata }: KubeObject): boolean {
  const { ownerReferences = [] } = metadata as { readonly ownerReferences?: readonly { readonly kind: string }[] }
  return ownerReferences.some(({ kind }) => kind === 'DaemonSet')
}

import type { z } from 'zod'
import { PortError } from '../../ports/errors.js'
import type { AzureClient } from '../azure/client.js'
import { understood } from '../azure/schema.js'
import { SharedRead } from '../azure/shared-read.js'
import { hasTag } from '../azure/tags.js'
import type { AzureVmssOptions } from './options.js'
import {
  anyScaleSetAnswer,
  flexibleInstanceAnswer,
  type Instance,
  instanceAnswer,
  isFlexible,
  rollingUpgradeAnswer,
  type ScaleSet,
  scaleSetAnswer,
} from './schema.js'

type AnyScaleSet = z.output<typeof anyScaleSetAnswer>
type Selectable = Pick<AnyScaleSet, 'name' | 'tags'>

const WITH_POWER = { expand: 'instanceView' } as const

/** Reads the scale sets that the spec selects, and their instances. */
export class ScaleSets {
  readonly #client: AzureClient
  readonly #options: AzureVmssOptions
  readonly #all: SharedRead<AnyScaleSet[]>

  constructor(client: AzureClient, options: AzureVmssOptions) {
    this.#client = client
    this.#options = options
    const { resourceGroup } = options
    const read = (signal: AbortSignal) =>
      client.list(`list the scale sets of ${resourceGroup}`, anyScaleSetAnswer, signal, ({ virtualMachineScaleSets }) =>
        virtualMachineScaleSets.list(resourceGroup),
      )
    this.#all = new SharedRead(read, client.pace.lists)
  }

  /** Beside Uniform scale sets, a Flexible one counts only if the spec names it. It often holds the control plane. */
  async list(signal: AbortSignal): Promise<ScaleSet[]> {
    const { resourceGroup, scaleSets = [] } = this.#options
    const all = await this.#all.get(signal)
    const missing = scaleSets.filter((name) => !all.some((one) => isNamed(one, name)))
    if (missing.length > 0) {
      const why = `resource group ${resourceGroup} has no scale set ${missing.join(', ')}`
      throw new PortError('refused', `${why}; correct machines.scaleSets`)
    }
    const ours = all.filter((one) => this.#isOurs(one))
    const uniform = ours.filter((one) => !isFlexible(one))
    return (scaleSets.length > 0 || uniform.length === 0 ? ours : uniform).map(withModel)
  }

  /** Like `get`, but does not use the read limit of the scale set, which all its instances would have to share. */
  async fromList(name: string, signal: AbortSignal): Promise<ScaleSet | null> {
    const found = (await this.#all.get(signal)).find((one) => isNamed(one, name) && this.#isOurs(one))
    return found === undefined ? null : withModel(found)
  }

  /** Returns null if the scale set does not exist, or if the spec does not select it. */
  async get(name: string, signal: AbortSignal): Promise<ScaleSet | null> {
    const what = `read scale set ${name}`
    const found = await this.#client.find(what, scaleSetAnswer, signal, ({ virtualMachineScaleSets }) =>
      virtualMachineScaleSets.get(this.#options.resourceGroup, name),
    )
    return found !== null && this.#isOurs(found) ? found : null
  }

  /** Lists all instances with their power states. */
  instances(scaleSet: ScaleSet, signal: AbortSignal): Promise<Instance[]> {
    const { resourceGroup } = this.#options
    const what = `list the instances of scale set ${scaleSet.name}`
    if (isFlexible(scaleSet))
      return this.#client.list(what, flexibleInstanceAnswer, signal, ({ virtualMachines }) =>
        virtualMachines.list(resourceGroup, {
          ...WITH_POWER,
          filter: `'virtualMachineScaleSet/id' eq '${scaleSet.id}'`,
        }),
      )
    return this.#client.list(what, instanceAnswer, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs.list(resourceGroup, scaleSet.name, WITH_POWER),
    )
  }

  async instance(scaleSet: ScaleSet, id: string, signal: AbortSignal): Promise<Instance | null> {
    const { resourceGroup } = this.#options
    const what = `read instance ${scaleSet.name}/${id}`
    if (isFlexible(scaleSet)) {
      const vm = await this.#client.find(what, flexibleInstanceAnswer, signal, ({ virtualMachines }) =>
        virtualMachines.get(resourceGroup, id, WITH_POWER),
      )
      return vm?.virtualMachineScaleSet?.id?.toLowerCase() === scaleSet.id.toLowerCase() ? vm : null
    }
    if (!/^\d+$/.test(id)) return null
    return this.#client.find(what, instanceAnswer, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs.get(resourceGroup, scaleSet.name, id, WITH_POWER),
    )
  }

  /** True while Azure itself replaces or restarts the instances of a scale set. */
  async isUpgradedByAzure(scaleSet: ScaleSet, signal: AbortSignal): Promise<boolean> {
    // A Flexible scale set needs the upgrade policy Rolling or automatic OS upgrades for this. noderoll refuses both.
    if (isFlexible(scaleSet)) return false
    const what = `read the rolling upgrade of scale set ${scaleSet.name}`
    const latest = await this.#client.find(what, rollingUpgradeAnswer, signal, (compute) =>
      compute.virtualMachineScaleSetRollingUpgrades.getLatest(this.#options.resourceGroup, scaleSet.name),
    )
    return latest?.runningStatus?.code === 'RollingForward'
  }

  #isOurs(one: Selectable): boolean {
    const { scaleSets, tag } = this.#options
    return (scaleSets?.some((name) => isNamed(one, name)) ?? true) && hasTag(one.tags, tag)
  }
}

function withModel(one: AnyScaleSet): ScaleSet {
  if (isFlexible(one) && !one.virtualMachineProfile) {
    const why = `scale set ${one.name} has no model, so Azure cannot create instances for it`
    throw new PortError(
      'refused',
      `${why}; name only other scale sets in machines.scaleSets, or set machines.provider to azure-vm`,
    )
  }
  return understood(`read scale set ${one.name}`, scaleSetAnswer, one)
}

function isNamed(one: Selectable, name: string): boolean {
  return one.name.toLowerCase() === name.toLowerCase()
}

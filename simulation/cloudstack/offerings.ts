import type { SimulatedOffering } from '../cloud/cloud-state.ts'
import { offeringBody } from './bodies.ts'
import type { ApiError } from './jobs.ts'

/** The fields of a service offering that only CloudStack has, with the names of its API. */
export interface OfferingDetails {
  /** The name that CloudStack shows. Several offerings can have the same name. */
  readonly name?: string
  /** A deleted offering is `Inactive`. Its VMs keep it. */
  readonly state?: 'Active' | 'Inactive'
  readonly zoneid?: string
  readonly iscustomized?: boolean
  readonly storagetype?: 'shared' | 'local'
  readonly storagetags?: string
  readonly encryptroot?: boolean
  readonly diskofferingstrictness?: boolean
  readonly diskofferingid?: string
}

/** By the name of the offering in the simulated cloud. */
export type DetailsByOffering = Readonly<Record<string, OfferingDetails>>

export function listedOfferings(
  offerings: readonly SimulatedOffering[],
  details: DetailsByOffering,
  zone: string | null,
): object[] {
  return offerings
    .map((offering) => ({ ...offeringBody(offering), ...details[offering.name] }))
    .filter(({ state, zoneid }) => state !== 'Inactive' && (zone === null || (zoneid ?? zone) === zone))
}

/** Source: CloudStack's `upgradeStoppedVirtualMachine`, `checkIfCanUpgrade` and `validateDiskOfferingChecks`. */
export function scaleError(from: OfferingDetails = {}, to: OfferingDetails = {}): ApiError | null {
  const newTags = to.storagetags?.split(',') ?? []
  const rules: [isBroken: boolean | undefined, text: string][] = [
    [to.state === 'Inactive', 'the service offering is inactive'],
    [to.iscustomized, 'a custom offering needs values for CPU and memory'],
    [(from.storagetype ?? 'shared') !== (to.storagetype ?? 'shared'), 'the storage scope differs'],
    [from.storagetags?.split(',').some((tag) => !newTags.includes(tag)), 'the tags are not a subset of the new tags'],
    [!from.encryptroot !== !to.encryptroot, 'the encryption of the volume cannot change'],
    [!from.diskofferingstrictness !== !to.diskofferingstrictness, 'the disk offering strictness differs'],
    [from.diskofferingstrictness && from.diskofferingid !== to.diskofferingid, 'the strict disk offering differs'],
  ]
  const [, text] = rules.find(([isBroken]) => isBroken) ?? []
  return text === undefined ? null : { code: 431, text: `Unable to upgrade virtual machine: ${text}` }
}

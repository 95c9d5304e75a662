import { comparableGroups, isInGroups, recordedGroups } from '../affinity-groups.js'
import { withAcceptedOffering } from '../group-model.js'
import { hasOffering, type Machine, type PoolSettings } from '../model.js'

/** One setting of a machine that differs from the settings of its pool, or from the model of its group. */
interface Difference {
  readonly setting: keyof PoolSettings | 'model'
  /** Text with the current and the new value, for example `root disk 50 → 80 GiB`. */
  readonly text: string
}

/**
 * Compares a machine with the settings of its pool, and with the model of its group (CKS-10). Accepts every VM size in
 * `offerings`, and a root disk that is larger than configured.
 */
export function differences(machine: Machine, settings: PoolSettings): Difference[] {
  const { offerings, rootDiskGiB, imageVersion } = settings
  const { offering, rootDiskGiB: hasGiB } = machine
  const found: Difference[] = []
  if (offerings !== null && offerings.length > 0 && !offerings.some((one) => hasOffering(machine, one)))
    found.push({ setting: 'offerings', text: `offering ${offering} → ${offerings.join(' or ')}` })
  if (rootDiskGiB !== null && hasGiB !== null && hasGiB < rootDiskGiB)
    found.push({ setting: 'rootDiskGiB', text: `root disk ${hasGiB} → ${rootDiskGiB} GiB` })
  if (imageVersion !== undefined && machine.imageVersion !== undefined && machine.imageVersion !== imageVersion)
    found.push({ setting: 'imageVersion', text: `image ${machine.imageVersion} → ${imageVersion}` })
  const groups = recordedGroups(settings)
  if (groups !== null && !isInGroups(machine, groups)) {
    const text = `affinity groups ${list(comparableGroups(machine))} → ${list(groups)}`
    found.push({ setting: 'affinityGroups', text })
  }
  if (settings.anyModel) return found
  const isKnown = (text: string) => found.some((one) => one.text === text)
  for (const text of withAcceptedOffering(machine, offerings).behind ?? [])
    if (!isKnown(text)) found.push({ setting: 'model', text })
  return found
}

function list(names: readonly string[]): string {
  return names.length === 0 ? 'none' : names.join(', ')
}

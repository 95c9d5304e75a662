import { sayNames } from '../../core/text/lists.ts'
import type { Together } from '../../ports/machines.ts'
import { quotaRefusals, type SizeChange } from '../azure/quotas.ts'
import type { Region } from '../azure/region.ts'

/**
 * Refuses replacements that would exceed a quota at the end of the rollout. Only warns if a quota has no room for an
 * additional machine, because noderoll can also delete the old machine first.
 */
export async function checkTogether(
  replacements: readonly SizeChange[],
  region: Region,
  signal: AbortSignal,
): Promise<Together> {
  const refusals = await quotaRefusals(replacements, region, signal)
  const warnings: string[] = []
  for (const [scaleSet, one] of new Map(replacements.map((one) => [one.change.machine.group?.id, one]))) {
    if (replacements.some(({ change: { machine } }) => machine.group?.id === scaleSet && machine.id in refusals))
      continue
    // The quota must have room for all cores of the additional machine, because the old machine still uses its cores.
    const additional = await quotaRefusals([{ ...one, has: undefined }], region, signal)
    const reasons = Object.values(additional).flat()
    warnings.push(...reasons.map((why) => `noderoll cannot add a machine to scale set ${scaleSet}: ${why}`))
  }
  return { refusals, warnings }
}

export function inPlaceWarnings(changes: readonly SizeChange[]): string[] {
  const names = changes
    .filter(({ has, wants }) => has?.localDisks && has !== wants)
    .map(({ change }) => change.machine.name)
  return [
    'noderoll changes the instances in place (machines.inPlace), so there is no spare capacity while a node is down',
    ...(names.length === 0
      ? []
      : [`Azure deletes the data on the temp disks of these instances when their size changes: ${sayNames(names)}`]),
  ]
}

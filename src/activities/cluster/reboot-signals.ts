import type { RebootSignal } from '../../core/jobs/reboot.js'
import type { Machine } from '../../core/model.js'
import { inParallel } from '../../ports/in-parallel.js'
import { rebootable } from '../../ports/rebootable-machines.js'
import type { Step } from '../run/define-step.js'

const HOSTS_AT_ONCE = 50

/** Asks each host whether it needs a reboot. This can take seconds, so a rollout asks only before it begins. */
export async function readRebootSignals(
  { connections, attempt, spec }: Step,
  machines: readonly Machine[],
): Promise<Map<string, RebootSignal>> {
  if (spec?.job?.reboot !== 'ifRequired' || spec.job.hasBegun) return new Map()
  const hosts = new Map(machines.filter(({ host }) => host?.bootId !== undefined).map(({ name, id }) => [name, id]))
  const ask = async ([name, id]: [string, string]): Promise<[string, RebootSignal]> => [
    name,
    await rebootable(connections.machines).rebootSignal(id, attempt.signal),
  ]
  return new Map(await inParallel([...hosts], HOSTS_AT_ONCE, ask))
}

import { needsRebootSignals } from '../../core/goals/reboot.ts'
import type { Machine, RebootSignal } from '../../core/model/machine.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { capabilityOf, HOSTS_AT_ONCE } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'

/** Asks each host whether it needs a reboot. */
export async function readRebootSignals(
  { connections, attempt, spec }: Step,
  machines: readonly Machine[],
): Promise<Map<string, RebootSignal>> {
  if (!needsRebootSignals(spec ?? {})) return new Map()
  const hosts = new Map(machines.filter(({ host }) => host?.bootId !== undefined).map(({ name, id }) => [name, id]))
  const ask = async ([name, id]: [string, string]): Promise<[string, RebootSignal]> => [
    name,
    await capabilityOf(connections.machines, 'os').rebootSignal(id, attempt.signal),
  ]
  return new Map(await inParallel([...hosts], HOSTS_AT_ONCE, ask))
}

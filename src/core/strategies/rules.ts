import type { BatchNode } from '../batch.js'
import { bootIdOf, type Machine, type Member, type NodeRecord, type PoolSettings, type StrategyName } from '../model.js'
import { differences } from './differences.js'
import { powerCycle, reboot } from './reboot.js'
import { reimage } from './reimage.js'
import { replace } from './replace.js'
import { restart } from './restart.js'
import { services } from './services.js'
import type { StrategyRules } from './strategy.js'

export { differences }

/** To add a strategy, add a line here and in `src/workflows/strategies/table.ts`. */
const STRATEGIES: Readonly<Record<StrategyName, StrategyRules>> = {
  restart,
  reimage,
  replace,
  services,
  powerCycle,
  reboot,
}

/** The default is `restart`, because some providers and older noderoll versions do not set `strategy`. */
export function rulesOf({ strategy = 'restart' }: { readonly strategy?: StrategyName }): StrategyRules {
  return STRATEGIES[strategy]
}

/** All machines of a pool have the same strategy. */
export function rulesOfPool(members: readonly Member[], pool: string): StrategyRules {
  return rulesOf(members.find((member) => member.pool === pool)?.machine ?? {})
}

export function isUpToDate(machine: Machine, settings: PoolSettings, node: NodeRecord | null = null): boolean {
  const { oldBoot } = settings
  // Only a new boot id proves a reboot.
  if (oldBoot === '' || (oldBoot !== undefined && (bootIdOf({ machine, node }) ?? oldBoot) === oldBoot)) return false
  return machine.power === 'running' && !machine.host?.isUnconfirmed && differences(machine, settings).length === 0
}

/** True if noderoll deletes the machine of this node, and replaces it with a new machine. */
export function isToDelete(node: Pick<BatchNode, 'strategy' | 'how'>): boolean {
  return node.how === 'roll' && rulesOf(node).act === 'delete'
}

/** True if the change destroys the data on the machine's disks. */
export function isErased(machine: Pick<Machine, 'strategy'>): boolean {
  const { act, erasesDisks = false } = rulesOf(machine)
  return act === 'delete' || erasesDisks
}

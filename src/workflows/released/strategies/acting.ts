import type { BatchNode } from '../../../core/batch.js'
import type { StrategyName } from '../../../core/model.js'
import { reimage } from './reimage.js'
import { replace } from './replace.js'
import { restart } from './restart.js'
import { services } from './services.js'
import type { Strategy } from './strategy.js'

/** Released versions have no reboot. */
type ReleasedName = Exclude<StrategyName, 'powerCycle' | 'reboot'>

/** To add a strategy, add a line here and in `src/core/strategies/rules.ts`. */
const STRATEGIES: Readonly<Record<ReleasedName, Strategy>> = { restart, reimage, replace, services }

export function strategyOf({ strategy = 'restart' }: Pick<BatchNode, 'strategy'>): Strategy {
  return STRATEGIES[strategy as ReleasedName]
}

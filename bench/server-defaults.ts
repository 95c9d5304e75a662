import type { TemporalOptions } from '../test/support/temporal/temporal.ts'
import { changedDefaults } from './changed-defaults.ts'

const TIMER_SHIFT = 'history.timerProcessorMaxTimeShift'

/** Benchmarks use Temporal's defaults. The tests read its queues more often and fire timers sooner, to save time. */
export const SERVER_DEFAULTS = {
  dynamicConfig: {
    'history.transferProcessorMaxPollRPS': 20,
    'history.timerProcessorMaxPollRPS': 20,
    [TIMER_SHIFT]: '1s',
  },
}

/** For a benchmark that runs faster than real time. */
export function serverAt(speed: number): TemporalOptions {
  const faster = changedDefaults('Temporal', speed === 1 ? {} : { [TIMER_SHIFT]: `${Math.ceil(1000 / speed)}ms` })
  return { dynamicConfig: { ...SERVER_DEFAULTS.dynamicConfig, ...faster } }
}

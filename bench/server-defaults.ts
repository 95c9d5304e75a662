/** Benchmarks use Temporal's default: 20 reads of a queue per second. The tests use a higher value to save time. */
export const SERVER_DEFAULTS = {
  dynamicConfig: { 'history.transferProcessorMaxPollRPS': 20, 'history.timerProcessorMaxPollRPS': 20 },
}

import { lacksRoom, successorsAmong } from '../../core/workloads/new-pods.ts'
import { defineStep } from '../run/define-step.ts'
import { waitFor } from '../run/wait.ts'

const NO_NODE = ''
/** A pod that no scheduler has judged after this time counts as one without room. */
const SCHEDULER_MS = 10_000
const MOST_PODS = 20

export const findPodsWithoutRoom = defineStep<'findPodsWithoutRoom'>(
  { does: 'check the room for the evicted pods of', refusedAs: 'WorkloadsUnhealthy' },
  ({ workloads }, { attempt, connections }) =>
    waitFor<string[]>(attempt, {
      limit: null,
      look: async () => {
        const pods = successorsAmong(await connections.cluster.podsOn(NO_NODE, attempt.signal), workloads, Date.now())
        const unjudged = pods.filter(({ whyNotReady }) => whyNotReady === null)
        if (unjudged.length > 0 && attempt.sinceScheduledMs() < SCHEDULER_MS)
          return { why: ['the scheduler has not placed the evicted pods yet'] }
        const found = [...pods.filter(lacksRoom), ...unjudged].slice(0, MOST_PODS)
        return { done: found.map(({ namespace, name }) => `${namespace}/${name}`) }
      },
    }),
)

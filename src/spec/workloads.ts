import { z } from 'zod'
import type { WorkloadPolicy } from '../core/model/spec.ts'
import { DEFAULT_POLICY } from '../core/workloads/workload.ts'
import { podSelector, toPodSelector } from './drain.ts'
import { duration, maxUnavailable } from './fields.ts'

export const workloads = z
  .strictObject({
    recovery: z
      .enum(['wait', 'ignore'])
      .default(DEFAULT_POLICY.recovery)
      .describe('wait: no workload of the cluster may get worse. ignore: do not check them'),
    timeout: duration(1)
      .prefault(DEFAULT_POLICY.timeoutSeconds)
      .describe(
        'how long noderoll waits for a workload to recover before it stops the rollout. One with a fault gets 0.3 of this time if it is down, and 0.6 if it still serves. Workloads prove a change by staying available for a twentieth of this time',
      ),
    maxUnavailable: maxUnavailable
      .refine((limit) => limit.count !== 0, 'must be at least 1, because a drain evicts pods')
      .prefault(`${DEFAULT_POLICY.maxUnavailable.percent}%`)
      .describe(
        'how many pods of a workload without a disruption budget noderoll may take down at the same time: a number, or ' +
          'a percentage, rounded down to at least one pod. It limits the choice of nodes and the evictions of each drain',
      ),
    moveBack: z
      .boolean()
      .default(true)
      .describe(
        'before a rollout fails, evict the pods that fail on changed nodes, so that unchanged nodes run them. false leaves these pods and their logs, and gives each fault the whole timeout',
      ),
    skip: z
      .array(podSelector)
      .default([])
      .describe('pods whose workloads noderoll does not check. A namespace can be a pattern, such as pr-*'),
  })
  .transform(
    ({ timeout, skip, moveBack, ...others }): WorkloadPolicy => ({
      ...(!moveBack && { moveBack }),
      ...others,
      timeoutSeconds: timeout,
      skip: skip.map(toPodSelector),
    }),
  )

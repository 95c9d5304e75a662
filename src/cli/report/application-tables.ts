import { sayAvoided } from '../../core/marks/avoid.ts'
import { sayDownTime, sayPodFault } from '../../core/outages/application-lines.ts'
import type { RolloutReport } from '../../core/report/report.ts'
import type { Table } from './tables.ts'

export function applicationTables({ applications }: RolloutReport): Table[] {
  if (applications === undefined) return []
  const { outages, failedPods = [], avoidedNodes } = applications
  const say = (answer: boolean | null): string => (answer === null ? 'unknown' : answer ? 'yes' : 'no')
  return [
    {
      title: 'Pods that failed on changed nodes',
      ...(avoidedNodes && { about: sayAvoided(avoidedNodes) }),
      head: ['pod', 'node', 'reason', 'moved to', 'workload runs again'],
      rows: failedPods.map((one) => [
        one.pod,
        one.node,
        sayPodFault(one),
        one.movedTo?.join(', ') ?? 'not moved',
        say(one.runsAgain),
      ]),
    },
    {
      title: 'Outages',
      count: outages.count,
      head: ['workload', 'without a Ready pod', 'expected', 'still down'],
      rows: outages.workloads.map((one) => [
        one.workload,
        sayDownTime(one, outages),
        say(one.isPlanned),
        say(one.isStillDown),
      ]),
    },
  ]
}

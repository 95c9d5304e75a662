import { compareNames } from '../../core/cluster/order.ts'
import { attention, type Finding } from '../../core/findings/finding.ts'
import { takesDown } from '../../core/model/batch.ts'
import { nameOf } from '../../core/model/member.ts'
import { bootLossWarnings } from '../../core/offer/boot-losses.ts'
import type { HostState } from '../../core/offer/host-offer.ts'
import { sayNames } from '../../core/text/lists.ts'
import { answerWithin } from '../../ports/deadline.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { HOSTS_AT_ONCE } from '../../ports/machines.ts'
import type { PlanInput } from './check-input.ts'

const READ_MS = 15_000

export async function bootLossesInPlan({ step, spec: { job, limits }, works }: PlanInput): Promise<Finding[]> {
  const { os } = step.connections.machines
  const mayReboot = job?.task ? job.task.reboot !== 'never' : job?.reboot !== undefined
  if (os === undefined || !mayReboot) return []
  const hosts = works.filter(takesDown).flatMap(({ member }) => (member.machine.host?.bootId ? member : []))
  const states = new Map<string, HostState>()
  const unread: string[] = []
  await inParallel(hosts, HOSTS_AT_ONCE, (host) =>
    answerWithin(READ_MS, step.attempt.signal, (signal) => os.hostState(host.machine.id, [], signal)).then(
      (state) => states.set(nameOf(host), state),
      // The cordon reads the host again, and reports the error.
      () => unread.push(nameOf(host)),
    ),
  )
  const reason = `could not read the services and mounts of ${sayNames(unread)}, so the plan cannot say what a reboot loses`
  const gap = unread.length === 0 ? [] : [attention('bootLossesUnknown', sayNames(unread), reason)]
  const inOrder = [...states].sort(([a], [b]) => compareNames(a, b))
  return [...bootLossWarnings(new Map(inOrder), limits.mayLose), ...gap]
}

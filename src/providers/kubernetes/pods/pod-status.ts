import { z } from 'zod'
import type { Crash, PodRecord } from '../../../core/model/pods.ts'
import { oneLine } from '../client/errors.ts'

const TEXT = z.string().nullish()
const CAUSE = z.object({ reason: TEXT, message: TEXT })
// Do not read the message of a terminated container: it can contain the application's log.
const ENDED = z.object({ reason: TEXT, exitCode: z.number().nullish(), startedAt: TEXT, finishedAt: TEXT }).nullish()
const STATE = z
  .object({ waiting: CAUSE.nullish(), running: z.object({ startedAt: TEXT }).nullish(), terminated: ENDED })
  .nullish()
const CONTAINER = z.object({
  name: TEXT,
  state: STATE,
  lastState: STATE,
  restartCount: z.number().nullish(),
  started: z.boolean().nullish(),
})
const CONTAINERS = z.array(CONTAINER).nullish()

export const POD_STATUS = CAUSE.extend({
  startTime: z.string().nullish(),
  phase: TEXT,
  nominatedNodeName: TEXT,
  conditions: z.array(CAUSE.extend({ type: z.string(), status: z.string(), lastTransitionTime: TEXT })).nullish(),
  initContainerStatuses: CONTAINERS,
  containerStatuses: CONTAINERS,
})

/** With these reasons, a container counts as terminated although the runtime could not start its process. */
const NEVER_RAN: readonly unknown[] = ['StartError', 'ContainerCannotRun', 'ContainerStatusUnknown']
/** A container that was running when its node went down ends with one of these reasons. */
const LOST_IN_BOOT: readonly unknown[] = ['Unknown', 'ContainerStatusUnknown']
/** For example `CrashLoopBackOff`, `ErrImagePull` and `CreateContainerConfigError`. */
const FAILED_START = /BackOff|Err|Invalid/

type Container = z.infer<typeof CONTAINER>

export function podStatus(
  status: z.infer<typeof POD_STATUS>,
  nowMs: number,
): Pick<
  PodRecord,
  | 'phase'
  | 'ready'
  | 'readySeconds'
  | 'unreadySeconds'
  | 'hasStarted'
  | 'whyNotReady'
  | 'hasFailed'
  | 'wasReady'
  | 'crash'
  | 'isEvicted'
  | 'isInStartup'
> {
  const condition = (name: string, is: string) =>
    status.conditions?.find((one) => one.type === name && one.status === is)
  const ready = condition('Ready', 'True') !== undefined
  const readyMs = nowMs - Date.parse(condition('Ready', 'True')?.lastTransitionTime ?? '')
  const unreadyMs = nowMs - Date.parse(condition('Ready', 'False')?.lastTransitionTime ?? '')
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
  const hasRun = (state: z.infer<typeof STATE>) =>
    Boolean(state?.running || (state?.terminated && !NEVER_RAN.includes(state.terminated.reason)))
  const waiting = containers.map(({ state }) => state?.waiting)
  const cause = [status, condition('PodScheduled', 'False'), ...waiting, condition('Ready', 'False')].find(
    (one) => one?.reason,
  )
  // An init container that has done its work cannot crash again.
  const unfinished = status.initContainerStatuses?.filter(({ state }) => state?.terminated?.reason !== 'Completed')
  const lasting = [...(unfinished ?? []), ...(status.containerStatuses ?? [])]
  const [crash] = lasting.flatMap((one) => crashOf(one, nowMs) ?? []).sort((a, b) => a.upSeconds - b.upSeconds)
  const wasReady = lasting.length > 0 && lasting.every((one) => upMsOf(one, nowMs) > unreadyMs + 1000)
  const hasFailed = !ready && (wasReady || status.phase === 'Failed' || lasting.some(cannotRun))
  return {
    ...(crash && { crash }),
    ...(hasFailed && { hasFailed }),
    ...(wasReady && { wasReady }),
    ...(!crash &&
      status.containerStatuses?.some((one) => one.state?.running && one.started === false) && { isInStartup: true }),
    ...(condition('DisruptionTarget', 'True') && { isEvicted: true }),
    phase: status.phase ?? 'Unknown',
    ready,
    ...(Number.isNaN(readyMs) ? {} : { readySeconds: Math.floor(readyMs / 1000) }),
    ...(Number.isNaN(unreadyMs) ? {} : { unreadySeconds: Math.max(0, Math.floor(unreadyMs / 1000)) }),
    hasStarted: ready || containers.some(({ state, lastState }) => hasRun(state) || hasRun(lastState)),
    whyNotReady:
      ready || !cause ? null : [cause.reason, cause.message].flatMap((one) => (one ? oneLine(one) : [])).join(': '),
  }
}

function cannotRun({ state }: Container): boolean {
  return state?.terminated
    ? !LOST_IN_BOOT.includes(state.terminated.reason)
    : FAILED_START.test(state?.waiting?.reason ?? '')
}

function upMsOf({ state }: Container, nowMs: number): number {
  return Math.max(0, nowMs - Date.parse(state?.running?.startedAt ?? '') || 0)
}

function crashOf(container: Container, nowMs: number): Crash | null {
  const { name, state, lastState, restartCount } = container
  const end = state?.terminated ?? lastState?.terminated
  if (!end || LOST_IN_BOOT.includes(end.reason)) return null
  const ranMs = NEVER_RAN.includes(end.reason) ? 0 : Date.parse(end.finishedAt ?? '') - Date.parse(end.startedAt ?? '')
  return {
    count: (restartCount ?? 0) + (state?.running ? 0 : 1),
    ranSeconds: ranMs / 1000 || 0,
    beganSeconds: (nowMs - Date.parse(end.finishedAt ?? '') + ranMs) / 1000 || 0,
    upSeconds: upMsOf(container, nowMs) / 1000,
    ...(name && { container: name }),
    ...(typeof end.exitCode === 'number' && { exitCode: end.exitCode, reason: oneLine(end.reason ?? 'Error') }),
  }
}

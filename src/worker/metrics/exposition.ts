import type { Measured } from '../../api/monitoring.ts'
import { isEnded } from '../../core/model/progress.ts'
import { BUCKET_SECONDS, holdKindOf } from '../../core/monitoring/timing.ts'

export interface SeenRollout {
  readonly cluster: string
  readonly status: 'running' | 'done' | 'cancelled' | 'failed' | 'terminated'
  /** Null if no worker has answered the query, or if the rollout ended long ago. */
  readonly measured: Measured | null
}

/** What one scrape has read from Temporal. It contains one rollout for each cluster. */
export interface Seen {
  readonly rollouts: readonly SeenRollout[]
  readonly notices: readonly { readonly cluster: string; readonly status: string }[]
  readonly failedNotifications: number
}

/** The names of the metrics without their prefix, and their help texts. */
export const METRICS = {
  temporal_up: '1 if this worker could read the workflows from Temporal',
  rollout_status: '1 for the status of the running rollout, or of the last one within 24 hours',
  rollout_responding: '1 if the running rollout answers queries',
  rollout_start_timestamp_seconds: 'When the rollout started',
  rollout_progress_timestamp_seconds: 'When a node last reached a new step, or a planned hold began or ended',
  rollout_expected_end_timestamp_seconds: 'The estimated end of the rollout',
  hold_start_timestamp_seconds: 'Since when the rollout starts no node, by kind of hold',
  hold_end_timestamp_seconds: 'When the hold ends or times out',
  nodes: 'Nodes of the rollout by state',
  machines_out_of_date: 'Machines that differ from the settings of their pool',
  node_step_start_timestamp_seconds: 'Since when a node in progress is in its step',
  machine_off_timestamp_seconds: 'Since when the machine of a node may be off',
  step_duration_seconds: 'Durations of the finished steps of the rollout',
  notices: 'Notices that are running, or that ended within 24 hours',
  notifications_failed: 'Notifications that noderoll stopped retrying within 24 hours',
} as const

type Labels = Readonly<Record<string, string>>
type Series = readonly [name: keyof typeof METRICS, labels: Labels, value: number, suffix?: string]

/** Returns the text format of Prometheus. `seen` is null if Temporal did not respond. */
export function exposition(seen: Seen | null): string {
  const all: Series[] = [['temporal_up', {}, Number(seen !== null)], ...(seen === null ? [] : seriesOf(seen))]
  const lines = Object.entries(METRICS).flatMap(([name, help]) => {
    const samples = all.filter(([one]) => one === name).map(sampleLine)
    const type = name === 'step_duration_seconds' ? 'histogram' : 'gauge'
    return samples.length === 0
      ? []
      : [`# HELP noderoll_${name} ${help}`, `# TYPE noderoll_${name} ${type}`, ...samples]
  })
  return `${lines.join('\n')}\n`
}

function sampleLine([name, labels, value, suffix = '']: Series): string {
  // Many scrapers set a label `cluster` of their own, and rename or overwrite noderoll's.
  const all = labels.cluster === undefined ? labels : { ...labels, noderoll_cluster: labels.cluster }
  const pairs = Object.entries(all).map(
    ([key, text]) => `${key}="${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`,
  )
  return `noderoll_${name}${suffix}${pairs.length === 0 ? '' : `{${pairs.join()}}`} ${value}`
}

function* seriesOf({ rollouts, notices, failedNotifications }: Seen): Generator<Series> {
  for (const { cluster, status, measured } of rollouts) {
    yield ['rollout_status', { cluster, status }, 1]
    if (status === 'running') yield ['rollout_responding', { cluster }, Number(measured !== null)]
    if (measured === null) continue
    yield* totals(cluster, measured)
    if (status === 'running') yield* currentWaits(cluster, measured)
  }
  const counts = new Map<string, Series>()
  for (const { cluster, status } of notices) {
    const key = `${status} ${cluster}`
    counts.set(key, ['notices', { cluster, status }, (counts.get(key)?.[2] ?? 0) + 1])
  }
  yield* counts.values()
  yield ['notifications_failed', {}, failedNotifications]
}

function* totals(cluster: string, { progress, timing, skipped, quarantined }: Measured): Generator<Series> {
  yield ['rollout_start_timestamp_seconds', { cluster }, secondsAt(progress.startedAt)]
  const states = [
    ['done', progress.done.count],
    ['in_progress', timing.nodes.filter(({ step }) => !isEnded(step)).length],
    ['failed', timing.nodes.filter(({ step }) => step === 'failed').length],
    ['quarantined', quarantined],
    ['skipped', skipped],
  ] as const
  for (const [state, count] of states) yield ['nodes', { cluster, state }, count]
  for (const { pool, outOfDate } of progress.pools) yield ['machines_out_of_date', { cluster, pool }, outOfDate]
  for (const [step, { buckets, count, sumSeconds }] of Object.entries(timing.durations)) {
    for (const [index, value] of [...buckets, count].entries())
      yield ['step_duration_seconds', { cluster, step, le: String(BUCKET_SECONDS[index] ?? '+Inf') }, value, '_bucket']
    yield ['step_duration_seconds', { cluster, step }, sumSeconds, '_sum']
    yield ['step_duration_seconds', { cluster, step }, count, '_count']
  }
}

function* currentWaits(cluster: string, { progress, timing }: Measured): Generator<Series> {
  const { hold, expectedEnd } = progress
  yield ['rollout_progress_timestamp_seconds', { cluster }, secondsAt(timing.advancedAtMs)]
  if (expectedEnd !== null) yield ['rollout_expected_end_timestamp_seconds', { cluster }, secondsAt(expectedEnd)]
  const kind = holdKindOf(progress)
  if (kind !== null)
    yield ['hold_start_timestamp_seconds', { cluster, kind }, secondsAt(hold?.since ?? timing.advancedAtMs)]
  if (hold?.until) yield ['hold_end_timestamp_seconds', { cluster, kind: hold.kind }, secondsAt(hold.until)]
  for (const { node, pool, step, sinceMs, offSinceMs } of timing.nodes) {
    if (!isEnded(step)) yield ['node_step_start_timestamp_seconds', { cluster, pool, node, step }, secondsAt(sinceMs)]
    if (offSinceMs !== null) yield ['machine_off_timestamp_seconds', { cluster, pool, node }, secondsAt(offSinceMs)]
  }
}

function secondsAt(time: string | number): number {
  return new Date(time).getTime() / 1000
}

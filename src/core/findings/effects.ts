// What the drains can do to applications. The plan, its question, `check` and the result all read this one table.

import { withoutKind } from '../model/workload-state.ts'
import { sayNames } from '../text/lists.ts'
import type { Finding, FindingLevel } from './finding.ts'
import { withSummary } from './summaries.ts'

interface Entry {
  readonly harm: 'data' | 'outage' | 'extraPods'
  /** `sure` and `maybe` count in the question and in the result. A `risk` has only its line in the plan. */
  readonly is: 'sure' | 'maybe' | 'risk'
  /** A user must decide about each workload that can lose data, so such a line has more names. */
  readonly names?: number
}

/** The worst first. Null for an effect that is no harm. */
const EFFECTS = {
  claimDeleted: { harm: 'data', is: 'sure' },
  twoWriters: { harm: 'data', is: 'risk', names: 10 },
  sharedVolume: { harm: 'data', is: 'risk', names: 10 },
  etcdDataErased: { harm: 'data', is: 'risk' },
  volumesErased: { harm: 'data', is: 'sure' },
  temporaryDiskErased: { harm: 'data', is: 'risk' },
  dataLeftBehind: { harm: 'data', is: 'maybe', names: 10 },
  emptyDirErased: { harm: 'data', is: 'sure', names: 10 },
  scratchErased: { harm: 'data', is: 'risk', names: 1 },
  podNotRecreated: { harm: 'outage', is: 'maybe' },
  podDeleted: { harm: 'outage', is: 'sure' },
  workloadDown: { harm: 'outage', is: 'sure' },
  workloadsMayBeDown: { harm: 'outage', is: 'maybe' },
  majorityOnOneNode: { harm: 'outage', is: 'maybe' },
  mayEndFirst: { harm: 'outage', is: 'maybe' },
  workloadTried: { harm: 'outage', is: 'sure' },
  outageAccepted: { harm: 'outage', is: 'maybe' },
  runsTwice: { harm: 'extraPods', is: 'sure', names: 10 },
  surge: { harm: 'extraPods', is: 'sure', names: 10 },
  testPod: { harm: 'extraPods', is: 'sure' },
  evictedFirst: null,
  jobAwaited: null,
  jobEnds: null,
  loadBalancer: null,
  pendingPodsFirst: null,
  podRefused: null,
  podStranded: null,
  podTooLarge: null,
  podWithoutRoom: null,
  protectedPodAwaited: null,
  protectedPodEvicted: null,
} as const satisfies Record<string, Entry | null>

export type Harm = Entry['harm']
export type EffectCode = keyof typeof EFFECTS

/** Makes the finding for an effect. So no such finding lacks its row. */
export function effect(
  level: FindingLevel,
  code: EffectCode,
  subject: string,
  reason: string,
  remedy: string | null = null,
): Finding {
  return { level, code, subject, reason, remedy }
}

export function impact(code: EffectCode, subject: string, reason: string, remedy: string | null = null): Finding {
  return effect('impact', code, subject, reason, remedy)
}

/** Returns undefined if the finding is no harm. */
export function entryOf({ code, cause }: Pick<Finding, 'code' | 'cause'>): Entry | undefined {
  const entry = (Object.hasOwn(EFFECTS, code) && EFFECTS[code as EffectCode]) || undefined
  return entry && cause === 'maybeUntilBack' ? { ...entry, is: 'maybe' } : entry
}

/** Returns whom these findings concern, and how many they are. A long list has lost some of its names. */
export function subjectsOf(findings: readonly Finding[]): { names: string[]; count: number } {
  const own = ({ subject, summary }: Finding): readonly string[] =>
    subject === 'cluster' ? (summary?.names ?? []) : [withoutKind(subject)]
  const names = [...new Set(findings.flatMap(own))]
  const unnamed = findings.reduce((sum, { summary }) => sum + (summary ? summary.count - summary.names.length : 0), 0)
  return { names, count: names.length + unnamed }
}

export function withHarm(findings: readonly Finding[], harm: Harm): Finding[] {
  return Object.entries(EFFECTS).flatMap(([code, entry]) =>
    entry?.harm === harm ? findings.filter((one) => one.code === code) : [],
  )
}

/** What the drains do to one workload. A rule returns this, and each reader words it. */
export interface Effect<Code extends EffectCode = EffectCode> {
  readonly code: Code
  /** Such as `Deployment shop/web`. */
  readonly subject: string
  readonly nodes: readonly string[]
  readonly volumes?: readonly string[]
  /** Continues a sentence that begins with the subject, or with "it". */
  readonly does: string
  /** The same for a line that several workloads share. */
  readonly summary: string
  readonly remedy: string | null
}

function sayPaths({ volumes = [] }: Pick<Effect, 'volumes'>): string {
  return volumes.length === 0 ? '' : ` (${sayNames(volumes, 2)})`
}

export function inPlan(found: Effect): Finding {
  const { code, subject, does, summary, remedy } = found
  const name = `${withoutKind(subject)}${sayPaths(found)}`
  return withSummary(impact(code, subject, `${subject} ${does}${sayPaths(found)}`, remedy), summary, [name])
}

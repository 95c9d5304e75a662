import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import { termsOf } from '../../../../src/core/model/terms.ts'
import { countOf } from '../../../../src/core/workloads/count.ts'
import { judge } from '../../../../src/core/workloads/judgement.ts'
import { type Past, WHOLE } from '../../../../src/core/workloads/past.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import type { Surroundings } from '../../../../src/core/workloads/surroundings.ts'
import { DEFAULT_POLICY, type Workload } from '../../../../src/core/workloads/workload.ts'
import { aPod } from '../../../support/builders.ts'

export type Pod = Partial<PodRecord>

export const WEB = 'Deployment shop/web'
export const DB = 'StatefulSet shop/db'
export const AGENT = 'DaemonSet shop/agent'
export const OPERATED = 'Database.example.com shop/db'
const ALL = { matchLabels: {}, matchExpressions: [] }
export const WORKLOAD: Workload = {
  ready: 4,
  wanted: 4,
  minReadySeconds: 0,
  revision: 'a',
  selector: ALL,
  whyNoPods: null,
}

/** The change opened ten minutes ago. */
export const AROUND: Surroundings = {
  ...timingOf(DEFAULT_POLICY),
  ...termsOf(),
  nowMs: 600_000,
  existing: new Set(['new-1', 'new-2', 'old-1', 'old-2', 'busy', 'dead']),
  living: new Set(['new-1', 'new-2', 'old-1', 'old-2', 'busy']),
  changed: new Map([
    ['new-1', 0],
    ['new-2', 0],
  ]),
  unchanged: new Set(['old-1', 'old-2']),
  inProgress: new Set(),
  lostNodes: 0,
  waitedSeconds: 0,
  hasSoundNeighbors: () => true,
}
export const PROOF = {
  ...timingOf(DEFAULT_POLICY),
  changed: new Map([
    ['new-1', { pool: 'worker', sinceMs: 0 }],
    ['new-2', { pool: 'gpu', sinceMs: 0 }],
  ]),
  changedPool: 'worker',
  isPoolProven: false,
  mostSeconds: 300,
  nowMs: AROUND.nowMs,
}
export const BUSY = { inProgress: new Set(['busy']) }
export const LATE = { waitedSeconds: 600 }
export const EVICTED = { evicted: { id: WEB, ready: 4, wanted: 4, revision: 'a', template: 'v1', atMs: 0 } }

export const V2: Pod = { labels: { 'pod-template-hash': 'v2' }, ageSeconds: 500 }
export const LOOPS: Pod = { ready: true, crash: { count: 3, ranSeconds: 10, upSeconds: 5 } }
export const RESTARTED: Pod = { crash: { count: 1, ranSeconds: 10, upSeconds: 5 } }
export const PENDING: Pod = {
  ready: false,
  nodeName: null,
  hasStarted: false,
  whyNotReady: 'Unschedulable',
  ageSeconds: 50,
}
export const on = (nodeName: string, more: Pod = {}): Pod => ({ nodeName, ...more })
export const fails = (node: string, more: Pod = {}) =>
  on(node, { ready: false, hasFailed: true, unreadySeconds: 400, ...more })
export const starts = (node: string, more: Pod = {}) => on(node, { ready: false, ...more, ageSeconds: 5 })
export const budgetFor = (desiredHealthy: number, expectedPods = 4): BudgetRecord[] => [
  {
    namespace: 'shop',
    name: 'web',
    selector: ALL,
    desiredHealthy,
    expectedPods,
    currentHealthy: 0,
    disruptionsAllowed: 0,
  },
]

/** It was created right before the change opened. */
export const SINCE_BASELINE = { past: { sinceMs: 597_000, had: 3 } }
export const UNPROBED: Pod = { hasUnprobedData: true, readySeconds: 29 }
export const PRIMARY: Pod = { claims: ['data'], labels: { role: 'master' } }
export const FOR_PRIMARY: BudgetRecord[] = budgetFor(1, 1).map((budget) => ({
  ...budget,
  currentHealthy: 1,
  minAvailable: 1,
  selector: { ...ALL, matchLabels: { role: 'master' } },
}))

export interface Situation {
  readonly id?: string
  readonly wanted?: number
  /** Further pods, which are Ready on old-2. By default, they make up the wanted number. */
  readonly ready?: number
  readonly workload?: Partial<Workload>
  readonly past?: Partial<Past>
  readonly around?: Partial<Surroundings>
  readonly budgets?: readonly BudgetRecord[]
}

export function podsOf(pods: readonly Pod[]): PodRecord[] {
  const usual = { nodeName: 'old-2', ageSeconds: 9_000, readySeconds: 9_000, labels: { 'pod-template-hash': 'v1' } }
  return pods.map((pod, at) => aPod({ ...usual, name: `web-${at}`, uid: `uid-${at}`, ...pod }))
}

export function judged(pods: readonly Pod[], situation: Situation = {}) {
  const { id = WEB, wanted = 4, ready = wanted - pods.length, budgets = [] } = situation
  const subject = {
    id,
    workload: { ...WORKLOAD, wanted, ...situation.workload },
    pods: podsOf([...pods, ...Array<Pod>(ready).fill({})]),
    past: { ...WHOLE, hasBaseline: true, had: wanted, ...situation.past },
  }
  return judge(countOf(subject, { ...AROUND, ...situation.around }), { workloads: DEFAULT_POLICY, budgets })
}

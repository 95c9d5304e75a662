import { PORT, type Workload } from '../../test/support/cluster/workloads.ts'
import { BUDGET, PAIR, SINGLE, START_SECONDS, WORKLOADS } from '../disruption/workloads.ts'

export interface Scenario {
  readonly name: string
  /** They run on both pools. */
  readonly healthy: readonly Workload[]
  /** It crashes on the new pool. A good move has none. */
  readonly victim?: Workload
  /** A pod that crashes after Ready gets requests, whichever tool has moved it. */
  readonly mayFailRequests?: true
}

const QUICK = [BUDGET, SINGLE, PAIR]
const CART: Workload = { name: 'cart', replicas: 2, startSeconds: START_SECONDS, withoutHostService: 'crashes' }
/** The crash comes 2 s after the first probe, so before the tenth. */
const TEN_PROBES = {
  httpGet: { port: PORT, path: '/ready' },
  periodSeconds: 1,
  timeoutSeconds: 5,
  successThreshold: 10,
}

export const NEVER_READY_CART: Workload = { ...CART, container: { readinessProbe: TEN_PROBES } }

export const SCENARIOS: readonly Scenario[] = [
  { name: 'good', healthy: WORKLOADS },
  { name: 'crash-at-start', healthy: QUICK, victim: NEVER_READY_CART },
  { name: 'crash-after-ready', healthy: QUICK, victim: { ...CART, crashSeconds: 10 }, mayFailRequests: true },
]

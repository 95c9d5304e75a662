import type { Running } from '../../src/core/offer/offer-of-node.ts'
import { DEFAULT_POLICY } from '../../src/core/workloads/workload.ts'

export const GPU = 'nvidia.com/gpu'

export const NOTHING_RUNS: Running = { atMs: 0, pods: [], daemonSets: new Map(), policy: DEFAULT_POLICY }

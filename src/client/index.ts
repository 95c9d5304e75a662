export type { ClusterStatus, PlanReport, PoolStatus, Released } from '../api/activities.js'
export type { AcceptResult } from '../api/changes.js'
export type { FailureType } from '../api/failures.js'
export type { CancelRequest, SetMaxUnavailable } from '../api/messages.js'
export type { FailedNode, RolloutResult } from '../api/results.js'
export type { ApproveRequest } from '../api/steering.js'
export type { Hold } from '../core/admission/hold.js'
export type { Acceptance } from '../core/change/change.js'
export type { OpenChange } from '../core/change/view.js'
export type { PoolCounts, Skip } from '../core/choice/batch.js'
export type { Problem } from '../core/model/problem.js'
export type { NodeProgress, Progress } from '../core/progress.js'
export type { RolloutReport } from '../core/report/report.js'
export type { Approval } from '../core/steering/state.js'
export type { AcceptRequest } from '../spec/acceptance.js'
export type { RolloutRequest } from '../spec/schema.js'
export type { TargetRequest } from './check-request.js'
export type { ListedRollout, ListOptions } from './list-rollouts.js'
export {
  NoderollClient,
  type NoderollClientOptions,
  type ReleaseOptions,
  type StartOptions,
} from './noderoll-client.js'
export { type ErrorKind, NoderollError } from './noderoll-error.js'
export { type Beginning, RolloutHandle } from './rollout-handle.js'
export type { StrictRolloutRequest } from './strict-spec.js'

import type { PodChange } from '../core/drain/detached.ts'
import type { Permit } from '../core/drain/permit.ts'
import type { DeploymentRecord } from '../core/drain/start-first.ts'
import type { QuotaRoom } from '../core/forecast/successor-room.ts'
import type { PodRecord } from '../core/model/pods.ts'
import type { PodSelector } from '../core/model/spec.ts'
import type { Deadline } from './deadline.ts'

/** The Kubernetes requests to start the new pod first, or to stop the old one first. */
export interface PodMoves {
  selectedPods(selector: PodSelector, signal: Deadline): Promise<PodRecord[]>
  /** Changes the pod with this UID, if it still exists. `dryRun` only tries the permission. */
  patchPod(pod: PodRecord, change: PodChange | 'dryRun', signal: Deadline): Promise<void>
  /** Lets the kubelet end this pod, if it still exists. No budget is asked, and the object of the pod stays. */
  stopPod(...call: [pod: Permit, mode: 'now', Deadline] | [pod: PodRecord, mode: 'dryRun', Deadline]): Promise<void>
  /** Returns the reason of a recent event that says why no container starts, such as `FailedMount`. */
  startFaultOf(pod: PodRecord, signal: Deadline): Promise<string | null>
  /** Returns the PersistentVolumes that Kubernetes has lately refused to attach to a second node. */
  exclusiveVolumesIn(namespace: string, signal: Deadline): Promise<string[]>
  /** False also for a ReplicaSet that is being deleted, because it adopts no pods. */
  replicaSetExists(namespace: string, name: string, signal: Deadline): Promise<boolean>
  /** Returns the Deployment that has created this ReplicaSet, or null. The ReplicaSet itself may no longer exist. */
  deploymentOf(namespace: string, replicaSet: string, signal: Deadline): Promise<DeploymentRecord | null>
  accessModesOf(namespace: string, claim: string, signal: Deadline): Promise<readonly string[]>
  /** Returns the quotas that apply to every pod of this namespace. */
  quotaRooms(namespace: string, signal: Deadline): Promise<QuotaRoom[]>
}

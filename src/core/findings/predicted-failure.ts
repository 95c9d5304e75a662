/** Why a rollout would fail or could not go on, unless the cluster changes first. */
export interface PredictedFailure {
  /**
   * `budget`: a disruption budget never allows an eviction. `drain`: a drain would refuse a pod. `placement`: a pod
   * could run on no node. `preflight`: the cluster is not ready for a change. `gate`: a gate does not pass.
   * `workload`: without a repair, a retry would take a workload down again.
   */
  readonly kind: 'budget' | 'drain' | 'placement' | 'preflight' | 'gate' | 'workload'
  readonly why: string
}

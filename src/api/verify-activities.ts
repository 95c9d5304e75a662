import type { BatchNode } from '../core/model/batch.ts'
import type { NodeRecord } from '../core/model/node.ts'
import type { Offer, VerifiedOffer } from '../core/model/offer.ts'
import type { PoolSettings } from '../core/model/pool.ts'
import type { Limits, RolloutSpec } from '../core/model/spec.ts'
import type { NodeTest, TestPodSettings } from '../core/model/test-pod.ts'
import type { NodeJob } from './jobs.ts'

export interface VerifyJob extends NodeJob, Pick<RolloutSpec, 'workloads'> {
  readonly limits: Limits
  /** The settings that the machine must have. */
  readonly settings: PoolSettings
  /** True if the node did not reboot, so that only a new report of its kubelet shows its state. */
  readonly needsKubeletReport?: true
  /** Only for a new node: the offer of the old nodes of its group. */
  readonly peers?: Offer
  /** For a node of a group that an earlier rollout left cordoned. It must offer this if it had failed. */
  readonly formerPeers?: Offer
  /** In an undo, a failed test pod only causes a warning. */
  readonly isUndo?: true
  /** Set if any other node may have had the same maintenance. Their faults then excuse nothing. */
  readonly knowsNoUnchanged?: true
}

export interface VerifiedNode extends Pick<NodeRecord, 'name' | 'bootId'> {
  /** The labels that the uncordon corrects after a resize. */
  readonly labels?: NodeRecord['labels']
}

export interface Healthy {
  readonly warnings: readonly string[]
  /** Null for a machine without a Node. */
  readonly node: VerifiedNode | null
  /** Missing if the node has no extended resources and no static pods. */
  readonly offer?: VerifiedOffer
  /** For the report. */
  readonly kernel?: string
  /** Only with `verify.testPod`. */
  readonly test?: NodeTest
}

export interface UncordonJob extends NodeJob {
  readonly verified: VerifiedNode
  readonly startupTaints: readonly string[]
}

/** `changed`: since its verification, the node has restarted, become not Ready or received a taint. */
export interface Uncordoned {
  readonly kind: 'done' | 'changed'
  /** A sentence for the result, if the node keeps a cordon that is not this rollout's. */
  readonly staysCordoned?: string
}

export interface NewNode {
  readonly uid: string
  /** The losses that a person has accepted for this node. */
  readonly mayLose?: readonly string[] | undefined
}

export interface Spare extends NewNode, Pick<BatchNode, 'node' | 'machineId' | 'machineName' | 'providerId'> {}

type TestPodJob = NodeJob & { readonly testPod: TestPodSettings }
export type FirstTestJob = TestPodJob & {
  readonly waitSeconds: number
  readonly limits: Limits
  readonly isUndo: boolean
}
type InGroup = NodeJob & { readonly spec: RolloutSpec }

/** The activities that decide whether a node may return to service. */
export interface VerifyActivities {
  startTestPod(input: TestPodJob): Promise<void>
  readTestPod(input: FirstTestJob): Promise<NodeTest>
  verifyHealth(input: VerifyJob): Promise<Healthy>
  uncordonNode(input: UncordonJob): Promise<Uncordoned>
  readPeers(input: InGroup): Promise<Offer>
  /** Leaves out the machines with the ids in `known`. Includes those in `counted`, even if they have failed since. */
  findSpares(
    input: InGroup & { readonly known: readonly string[]; readonly counted: readonly string[] },
  ): Promise<readonly Spare[]>
  /** Returns some of the new nodes that the open changes have not verified. Leaves out the machines with the ids in `known`. */
  findUnverified(input: {
    readonly spec: RolloutSpec
    readonly known: readonly string[]
  }): Promise<readonly (NewNode & { readonly node: BatchNode })[]>
}

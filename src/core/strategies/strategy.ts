import type { Batch, MachineSettings, Position } from '../model/batch.ts'
import type { Machine, MachineType } from '../model/machine.ts'
import type { Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Problem } from '../model/problem.ts'
import type { Clamp, Fleet, TooMany } from '../pools/budget.ts'
import type { EffectivePool } from '../pools/settings.ts'
import type { NodeRecovery, RecoveryOptions } from '../safety/recovery.ts'

/** A node that goes out of service next. */
export interface Chosen {
  readonly member: Member
  /** True if noderoll adds a machine before it drains this node. Missing if the strategy never adds machines. */
  readonly surge?: boolean
}

/** The decisions of a strategy, as pure functions. `src/workflows/strategies` contains the steps that change a node. */
export interface StrategyRules {
  /** What noderoll does with the machine of a drained node. The annotation `noderoll.io/acting` contains this word. */
  readonly act: string
  /** True if the change keeps the machine, but erases one of its disks. */
  readonly erasesDisks?: true
  /** False if the provider does not report whether a change is complete. noderoll then repeats each unverified change. */
  readonly showsChange: boolean
  /**
   * If true, a batch may start while other nodes are not Ready: noderoll counts the nodes in service before each
   * cordon. If false, a batch waits until all other nodes are Ready (CKS-12). noderoll then cordons a single node
   * without counting again (CKS-09).
   */
  readonly countsExactly: boolean
  /** True if each machine of this type must have a Node. */
  hasNode(type: MachineType): boolean
  /** True if `limitOf` applies to machines of this type. If false, noderoll changes them one at a time. */
  hasLimit(type: MachineType): boolean
  /** Returns why the node has not changed yet, or null if it has changed. `before` is its boot id before the change. */
  whyUnchanged(node: Pick<NodeRecord, 'bootId'>, before: string | null): string | null
  /** True if the change of this machine has not begun. noderoll uses this only for machines without a Node. */
  isUntouched(machine: Machine, was: MachineSettings): boolean
  /** Decides how to recover a node that is stopped, or that an earlier rollout left unfinished. */
  recoveryOf(member: Member, options: RecoveryOptions): NodeRecovery
  /** Returns why this strategy would lose the node. Missing if it fits each node. */
  refusals?(member: Member): string[]
  /** Finds fields of a pool that do not fit this strategy. */
  poolProblems(pool: EffectivePool, members: readonly Member[]): Problem[]
  /** Returns how many nodes of a pool may be rolled at the same time. */
  limitOf(fleet: Fleet, position: Position, pool: string): Clamp
  /** True if the pool gets a new node before a drain. Missing if the strategy never adds machines. */
  addsSpares?(fleet: Fleet, pool: string): boolean
  /**
   * Chooses the nodes of a pool that go out of service next. `candidates` are in the order of the rollout. `limit` is the
   * result of `limitOf`.
   */
  choose(candidates: readonly Member[], fleet: Fleet, position: Position, limit: number): readonly Chosen[]
  /** Returns the candidates of a pool that use up its limits, so that no other one can go before them. */
  blockers?(candidates: readonly Member[], fleet: Fleet, pool: string): readonly Member[]
  /** Returns the reason if `choose` returned no node and no node is in progress. Missing if this cannot happen. */
  whyNone?(next: Member, fleet: Fleet, position: Position): string
  /**
   * Checks the limits of the pool again right before the cordon. Returns the machines that must wait, or null. `begun`
   * contains the ids of the machines whose nodes this batch has already cordoned.
   */
  tooMany(batch: Batch, fleet: Fleet, position: Position, begun: ReadonlySet<string>, limit: number): TooMany | null
}

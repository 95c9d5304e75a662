import type { Seen } from '../../../../src/core/change/verdict.ts'
import {
  type Acceptance,
  type Accepted,
  type Change,
  type ChangeFailure,
  FIRST_STAGE,
  newChange,
  type OwedHook,
  type StoredStage,
} from '../../../../src/core/model/change.ts'
import type { Gate } from '../../../../src/core/model/gate.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { VerifiedOffer } from '../../../../src/core/model/offer.ts'
import type { SettingsChange } from '../../../../src/core/model/pool.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import {
  type Hooks,
  NO_STEERING,
  type Stage,
  type SteeringPolicy,
  type Window,
} from '../../../../src/core/model/steering-policy.ts'
import type { Approval, PassedSoak } from '../../../../src/core/model/steering-state.ts'
import type { Disturbed } from '../../../../src/core/model/workload-state.ts'
import { ACTED, aPool, aRecord, aWorker, inGroup, LARGE, someSettings, withNeed } from '../../../support/builders.ts'
import { Attempts, FAILURE, HOLDER, NOW } from './attempts.ts'

/** The key of a machine is its id, such as `id-w-1`. */
export const W1 = 'id-w-1'
export const W2 = 'id-w-2'
export const W3 = 'id-w-3'
export const EARLIER = '2026-02-01T00:00:00.000Z'
export const RESIZE: SettingsChange = { from: someSettings({ offerings: ['small'] }), to: LARGE }
export const WEB: Disturbed = { id: 'Deployment shop/web', ready: 2, wanted: 2, revision: 'a', atMs: 0 }
export const GPU: VerifiedOffer = { offering: 'large', resources: { 'nvidia.com/gpu': 1 } }
export const APPROVAL: Approval = { stage: '2', by: 'ops', at: NOW }
export const ACCEPTANCE: Acceptance = { id: 'f1', failure: 'w-1 fails', by: 'ops', reason: 'known', at: NOW }
export const NIGHTS: Window = { days: [1], start: '22:00', seconds: 3_600, timeZone: 'UTC', except: [] }
export const HOOKS: Hooks = { beforeDrain: null, afterVerify: 'smoke', timeoutSeconds: 60 }
export const SOAK: PassedSoak = {
  stage: 1,
  seconds: 60,
  gates: [],
  wasEmpty: false,
  nodes: [],
  nodeCount: 1,
  pods: 1,
  workloads: [],
  workloadCount: 1,
}
export const PLAIN_STAGE: Stage = { nodes: null, soakSeconds: 0, approval: null, ignoresWindows: false }
export const SOAK_STAGE: Stage = { ...PLAIN_STAGE, soakSeconds: 60 }
export const APPROVAL_STAGE: Stage = { ...PLAIN_STAGE, approval: { timeoutSeconds: null } }

export type Fields = Partial<Change>

/** Returns a change of the settings of the pool `worker`, on which no rollout works. */
export function open(fields: Fields = {}): Change {
  return { ...newChange('worker', 'settings', NOW), ...fields }
}

export function failed(fields: Partial<ChangeFailure> = {}): { failure: ChangeFailure } {
  return { failure: { ...FAILURE, type: 'VerifyFailed', soakSeconds: null, of: 'settings', ...fields } }
}

export function accepting(fields: Partial<Accepted>): Fields {
  return { accepted: { failures: [], machines: [], gates: [], ...fields } }
}

export function staged(fields: Partial<StoredStage>): Fields {
  return { stage: { ...FIRST_STAGE, ...fields } }
}

export function ruled(fields: Partial<SteeringPolicy>): { rules: SteeringPolicy } {
  return { rules: { ...NO_STEERING, ...fields } }
}

export function aGate(name: string, max = 1): Gate {
  return { name, onFail: 'stop', endpoint: 'metrics', query: 'errors', min: null, max }
}

export function aHook(node: string, result?: string): OwedHook {
  return {
    id: node,
    endpoint: 'smoke',
    limitSeconds: 60,
    machineId: `id-${node}`,
    data: { node, ...(result && { result }) },
  }
}

export type State = Omit<Partial<Member>, 'machine' | 'node'> &
  NonNullable<Parameters<typeof aWorker>[1]> & { readonly isOld?: true }

export const OLD: State = { isOld: true }
export const DOWN: State = { node: { ready: 'notReady' } }
export const OFF: State = { machine: { power: 'stopped' } }
export const MARKED: State = { node: { marks: ACTED } }
export const SKIPPED: State = { whySkipped: 'skipNodes' }
export const INSTANCE: State = { machine: { group: inGroup() } }

/** Returns w-1, w-2 and so on. By default, they are healthy and have the wanted size. */
export function nodes(...states: State[]): Member[] {
  return states.map(({ isOld: lacksSize, machine, node = {}, ...rest }, at) => {
    const worker = aWorker(`w-${at + 1}`, { machine: { offering: lacksSize ? 'small' : 'large', ...machine }, node })
    return { ...withNeed(worker, [aPool('worker', { settings: LARGE })]), ...rest }
  })
}

export function seenOf(members: readonly Member[]): Seen {
  return {
    members,
    machines: members.map(({ machine }) => machine),
    machineGroups: [{ id: 'workers' }, { id: 'batch' }],
  }
}

export function factsOf(
  members: readonly Member[],
  changes: readonly Change[],
  record: Partial<ClusterRecord> = {},
): ReturnType<Attempts['facts']> {
  const value = aRecord({ cluster: 'prod', ...record })
  return {
    members,
    changes,
    record: { value },
    outsiders: [],
    pools: [],
    machineGroups: [],
    signals: new Map(),
    nowMs: Date.parse(NOW),
  }
}

/** Returns a cluster that has stored `RESIZE` and these changes. */
export function resizing(members: readonly Member[], ...changes: Change[]): Attempts {
  const lastChange = { rollout: HOLDER, at: EARLIER, pools: { worker: RESIZE }, models: {} }
  return new Attempts(members, {
    pools: { worker: { type: 'worker', select: { kind: 'rest' }, settings: LARGE } },
    poolOrder: ['worker'],
    lastChange,
    changes,
  })
}

/** Says that w-1 existed before the rollout, so that each other instance is a spare. */
export const WITH_SPARES: Partial<ClusterRecord> = {
  groups: { workers: { wanted: 1, capacity: 2, writes: [], removing: [], machines: [W1] } },
}

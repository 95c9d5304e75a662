import { failure } from '../../api/failures.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import { portErrorKind } from '../../ports/errors.ts'
import { providerIsBusy } from '../cluster/this-cluster.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'
import { beginStrategies } from '../strategies/once-per-rollout.ts'

const MOST_CONFLICTS = 3

/** Sets the cluster state to `Updating` (CKS-07). Throws if the provider is changing the whole cluster (CKS-02). */
export const beginRollout = defineStep<'beginRollout', 'needsLease'>(
  { does: ({ rollout }) => `start the ${rollout} of`, refusedAs: 'SettingsRefused' },
  async (_, step) => {
    await step.mustHoldLease()
    const operation = await step.connections.machines.clusterOperation(step.attempt.signal, 'seconds')
    if (operation !== null) throw failure('SettingsRefused', sayFinding(providerIsBusy(operation)))
    const stored = await updateRecord(step, (record) => updating(record, step.holder))
    await beginStrategies(step, stored)
  },
)

/** Releases the Lease of a rollout that changed no node. If `putBack` is true, first restores the cluster state. */
export const letGo = defineStep<'letGo'>(
  { does: 'release the Lease of', refusedAs: 'ReleaseIncomplete' },
  async ({ putBack }, step) => {
    const lease = await step.connections.records.lease(step.attempt.signal)
    if (!isSameRollout(lease.value.holder, step.holder)) return
    if (putBack) await updateRecord(step, (record) => asBefore(record, step.holder))
    await freeLease(step)
  },
)

/** Releases the Lease if this rollout holds it. */
export async function freeLease({ connections: { records }, attempt, holder }: Step): Promise<void> {
  for (let conflicts = 0; ; conflicts++) {
    const lease = await records.lease(attempt.signal)
    if (!isSameRollout(lease.value.holder, holder)) return
    attempt.mayStillAct()
    try {
      await records.writeLease({ holder: null, since: null }, lease.version, attempt.signal)
      return
    } catch (error) {
      // `noderoll run` renews the Lease at the same time.
      if (portErrorKind(error) !== 'conflict' || conflicts === MOST_CONFLICTS) throw error
    }
  }
}

function updating(record: ClusterRecord, holder: string): ClusterRecord {
  if (isSameRollout(record.rollout, holder) && record.state === 'Updating') return record
  const { pools, poolOrder, lastError } = record
  // A stored `Updating` means that an earlier rollout ended without its cleanup. Record `Alert` as the previous state,
  // so that `letGo` does not restore `Updating`.
  const state = record.state === 'Updating' ? 'Alert' : record.state
  const before = { rollout: holder, state, pools, poolOrder, lastError }
  return { ...record, state: 'Updating', rollout: holder, before }
}

function asBefore(record: ClusterRecord, holder: string): ClusterRecord {
  const { before } = record
  if (before === null || !isSameRollout(before.rollout, holder)) return record
  return { ...record, ...before, rollout: null, before: null }
}

import { failure } from '../../api/failures.js'
import { bootstrapToStore } from '../../core/bootstrap.js'
import { asksAnything } from '../../core/check-settings.js'
import { modelChange } from '../../core/group-model.js'
import { jobRefusals, jobWarnings } from '../../core/jobs/job.js'
import { lastChangeOf } from '../../core/jobs/last-change.js'
import { scopeWarnings } from '../../core/jobs/pool-scope.js'
import { rebootToStore } from '../../core/jobs/reboot.js'
import { begunJob } from '../../core/jobs/selection.js'
import { wayBack } from '../../core/jobs/undo.js'
import { bounded, sayReasons } from '../../core/progress.js'
import { type ClusterRecord, isAnothers, type LastChange } from '../../core/record.js'
import { poolsToStore } from '../../core/settings.js'
import type { RolloutSpec } from '../../core/spec.js'
import { portErrorKind } from '../../ports/errors.js'
import { grouped, listedGroups } from '../../ports/grouped-machines.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Operation } from '../../ports/machines.js'
import { defineStep, type LeaseStep, leaseLost } from '../run/define-step.js'
import { type Seen, waitFor } from '../run/wait.js'
import { type ClusterFacts, readFacts } from './facts.js'
import { notThisCluster, refuseIfAny } from './this-cluster.js'
import { updateRecord } from './update-record.js'

/** Time limit for all model changes together. Must be shorter than the time limit of the activity `storeSettings`. */
const LONGEST_SECONDS = 240
const MODELS_AT_ONCE = 20
/** Maximum number of requests if the provider accepts each request, but the model does not change. */
const MOST_SENDS = 2

/**
 * Stores the settings of all pools in the ConfigMap `noderoll`, for tools that create machines (CKS-01, CKS-03). Also
 * writes them to the models of machine groups, such as Azure scale sets.
 */
export const storeSettings = defineStep<'storeJob', 'needsLease'>(
  { does: 'store the settings of', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    await step.mustHoldLease()
    const facts = await readFacts(step, spec.pools, 'now')
    const { job } = spec
    refuseIfAny([...notThisCluster(spec.target, facts), ...jobRefusals(facts, spec, step.holder)])
    await updateRecord(step, (record) => {
      // Another rollout may have taken the Lease after `mustHoldLease`. Do not overwrite its data.
      if (isAnothers(record, step.holder)) throw leaseLost(record.rollout)
      const { cluster } = spec.target
      return {
        ...record,
        cluster,
        identity: facts.identity,
        ...settingsToStore(step, spec, facts, record),
        ...bootstrapToStore(facts.machines, record.bootstrap),
      }
    })
    await writeModels(step, facts, job?.undo && facts.record.value.lastChange)
    const warnings = bounded([...scopeWarnings(facts, spec), ...jobWarnings(facts, spec)])
    return {
      prepares: step.connections.machines.prepare !== undefined && !job?.reboot,
      ...(warnings.length > 0 && { warnings }),
      ...(job && { job: begunJob(job, facts, spec.only) }),
    }
  },
)

/** Returns the pools, and what a later rollout needs to undo or continue this one. */
function settingsToStore(
  { holder, connections }: LeaseStep,
  spec: RolloutSpec,
  facts: ClusterFacts,
  { lastChange: stored, reboot }: ClusterRecord,
): Partial<ClusterRecord> {
  if (spec.job?.reboot) {
    const unchanged = facts.pools.map((pool) => ({ ...pool, settings: pool.previous }))
    return { ...poolsToStore(unchanged), reboot: rebootToStore(facts, spec, reboot, holder) }
  }
  const by = { rollout: holder, at: new Date().toISOString() }
  const lastChange = spec.job?.undo
    ? stored && { ...stored, isUndone: true }
    : lastChangeOf(facts, listedGroups(connections.machines), stored, by)
  return { ...poolsToStore(facts.pools), ...(lastChange && { lastChange }) }
}

/**
 * Changes the models of machine groups, such as Azure scale sets, to the settings in the spec. Existing machines do not
 * change until noderoll rolls them (VMSS-01).
 */
async function writeModels(
  step: LeaseStep,
  { pools, members }: ClusterFacts,
  undone: LastChange | undefined,
): Promise<void> {
  const groups = new Set(members.flatMap(({ machine }) => machine.group ?? []))
  await inParallel([...groups], MODELS_AT_ONCE, async (id) => {
    const change = undone?.models[id]
    if (change !== undefined) return await writeModel(step, id, wayBack(change))
    for (const { name, asked } of pools.filter(asksAnything))
      if (members.some(({ pool, machine }) => pool === name && machine.group === id)) await writeModel(step, id, asked)
  })
}

async function writeModel(step: LeaseStep, id: string, asked: Parameters<typeof modelChange>[0]): Promise<void> {
  const { connections, attempt } = step
  const machines = grouped(connections.machines)
  const fail = (why: readonly string[]) =>
    failure('SettingsRefused', `the model of ${id} did not change within ${LONGEST_SECONDS} s: ${sayReasons(why)}`)
  let operation: Operation = null
  let sent = 0
  await waitFor<true>(attempt, {
    limit: { seconds: LONGEST_SECONDS, fail },
    look: async (): Promise<Seen<true>> => {
      const state = operation === null ? null : await machines.operation(operation, attempt.signal)
      if (state?.kind === 'running') return { why: [`the provider is changing the model of ${id}`] }
      const group = await machines.group(id, attempt.signal)
      if (group.operation !== null) return { why: [`the provider is changing ${id}: ${group.operation}`] }
      const change = modelChange(asked, group.model)
      if (change === null) return { done: true }
      if (sent === MOST_SENDS) {
        const why =
          state !== null && 'why' in state ? state.why : 'check whether another client or a policy restores it'
        throw failure(
          'SettingsRefused',
          `the provider accepted ${sent} requests, but the model of ${id} did not change: ${why}`,
        )
      }
      await step.mustHoldLease()
      attempt.mayStillAct()
      try {
        operation = await machines.setModel(group, change, attempt.signal)
        sent++
      } catch (error) {
        if (portErrorKind(error) !== 'conflict') throw error
        return { why: [`another client is changing ${id}`] }
      }
      return { why: [`the request to change the model of ${id} was sent`], atOnce: true }
    },
  })
}

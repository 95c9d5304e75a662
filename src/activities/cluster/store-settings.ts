import { failure } from '../../api/failures.js'
import { bootstrapToStore } from '../../core/bootstrap.js'
import { asksAnything } from '../../core/check-settings.js'
import { modelChange } from '../../core/group-model.js'
import { sayReasons } from '../../core/progress.js'
import { isAnothers } from '../../core/record.js'
import { poolsToStore } from '../../core/settings.js'
import { portErrorKind } from '../../ports/errors.js'
import { grouped } from '../../ports/grouped-machines.js'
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
export const storeSettings = defineStep<'storeSettings', 'needsLease'>(
  { does: 'store the settings of', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    await step.mustHoldLease()
    const facts = await readFacts(step, spec.pools, 'now')
    refuseIfAny(notThisCluster(spec.target, facts))
    await updateRecord(step, (record) => {
      // Another rollout may have taken the Lease after `mustHoldLease`. Do not overwrite its data.
      if (isAnothers(record, step.holder)) throw leaseLost(record.rollout)
      const { cluster } = spec.target
      return {
        ...record,
        cluster,
        identity: facts.identity,
        ...poolsToStore(facts.pools),
        ...bootstrapToStore(facts.machines, record.bootstrap),
      }
    })
    await writeModels(step, facts)
    return { prepares: step.connections.machines.prepare !== undefined }
  },
)

/**
 * Changes the models of machine groups, such as Azure scale sets, to the settings in the spec. Existing machines do not
 * change until noderoll rolls them (VMSS-01).
 */
async function writeModels(step: LeaseStep, { pools, members }: ClusterFacts): Promise<void> {
  const groups = new Set(members.flatMap(({ machine }) => machine.group ?? []))
  await inParallel([...groups], MODELS_AT_ONCE, async (id) => {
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

import { failure } from '../../api/failures.ts'
import { withStoredLosses } from '../../core/change/planned.ts'
import { isRefusal, sayFinding } from '../../core/findings/finding.ts'
import { firstOfEachReason } from '../../core/findings/summaries.ts'
import { mustRepairFirst } from '../../core/forecast/endless-harm.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import { readFacts } from '../cluster/facts.ts'
import { scopeOfAllWork } from '../cluster/host-reads.ts'
import { untilJoined } from '../cluster/joining-machines.ts'
import { settingsVerdict } from '../cluster/settings-verdict.ts'
import { notThisCluster, refuseIfAny } from '../cluster/this-cluster.ts'
import { mustNotBeBusy } from '../lease/take-lease.ts'
import { defineStep } from '../run/define-step.ts'
import { checkAccess } from './check-access.ts'
import { mustDoNoHarm } from './check-harm.ts'
import { runChecks } from './checks.ts'
import { mustHaveRightsOfDrain } from './drain-in-plan.ts'
import { harmsAfterStart, readForecast } from './read-plan.ts'

/**
 * Throws `ClusterBusy` if another rollout holds the Lease (CKS-23). Throws `SettingsRefused` if noderoll cannot apply
 * the settings to this cluster (CKS-00, 02, 04, 05, 14).
 */
export const checkSettings = defineStep<'checkSettings'>(
  { does: 'accept the settings of', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    await mustHaveRightsOfDrain(step)
    const lease = await mustNotBeBusy(step, null)
    const hasLease = isSameRollout(lease.value.holder, step.holder)
    // Read the nodes from the API server. This also updates the cache, so later steps see all node changes that were
    // made before the rollout. A command has just read them for its plan.
    const isDrain = hasNoMachines(spec.target)
    const readNodes = isDrain && !hasLease && step.world.isInCommand ? 'recent' : 'now'
    const found = await readFacts(step, spec.pools, readNodes, 'now', hasLease ? scopeOfAllWork(spec) : 'all')
    refuseIfAny(notThisCluster(spec.target, found))
    const facts = await untilJoined(step, spec, found)
    const verdict = await settingsVerdict(step, facts, spec)
    refuseIfAny(await runChecks({ start: { step, spec, facts, verdict } }))
    if (isDrain && hasLease && spec.rollout) {
      const { harms, isEarly } = await readForecast(step, spec)
      refuseIfAny(firstOfEachReason(harms))
      // A cancel cannot end this step, so a later one waits.
      if (isEarly) return { checksHarmLater: true }
    }
    // With the Lease, this rollout has already passed the next checks.
    if (hasLease || isDrain) return {}
    const access = await checkAccess({ step, spec, facts, lease }, 'required')
    const refusals = access.filter(isRefusal).map(sayFinding)
    if (refusals.length > 0) throw failure('NotAllowed', `${refusals.join('. ')}. Nothing was changed`, refusals)
    if (mustRepairFirst(facts)) return { checksHarmLater: true }
    if (spec.rollout) await mustDoNoHarm({ step, spec: withStoredLosses(spec, facts), facts, verdict })
    return {}
  },
)

/** For a rollout that has first repaired its earlier attempts, or a move to starting nodes. Throws `SettingsRefused`. */
export const checkHarm = defineStep<'checkHarm'>(
  { does: 'go on with', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    if (spec.job?.drain) return refuseIfAny(firstOfEachReason(await harmsAfterStart(step, spec)))
    const facts = await readFacts(step, spec.pools, 'recent', 'now', 'all')
    await mustDoNoHarm({ step, spec, facts, verdict: await settingsVerdict(step, facts, spec) })
  },
)

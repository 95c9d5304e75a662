import { failure } from '../../../api/failures.ts'
import { acceptedLosses } from '../../../core/change/acceptance.ts'
import { comparedWith } from '../../../core/goals/need.ts'
import { modelChange } from '../../../core/groups/group-model.ts'
import { sayDifferences } from '../../../core/model/difference.ts'
import { isOutOfDate, nameOf } from '../../../core/model/member.ts'
import { NO_SETTINGS } from '../../../core/model/pool.ts'
import { addedMachines } from '../../../core/model/record.ts'
import { sparesToVerify } from '../../../core/strategies/replace/spares-to-verify.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { readFacts } from '../../cluster/facts.ts'
import { defineStep } from '../../run/define-step.ts'

/** Returns the new nodes of a group that this rollout has not verified yet. */
export const findSpares = defineStep<'findSpares'>(
  { does: 'find the new node for', refusedAs: 'VerifyFailed' },
  async ({ spec, node: { group = '', pool }, known, counted }, step) => {
    const { members, machines, record, pools, changes } = await readFacts(step, spec.pools, 'now', 'recent')
    const added = addedMachines(record.value.groups, machines)
    const unverified = members.filter(
      ({ machine }) => machine.group?.id === group && added.has(machine.id) && !known.includes(machine.id),
    )
    const spares = sparesToVerify(unverified, counted)
    const asked = pools.find(({ name }) => name === pool)?.asked ?? NO_SETTINGS
    // Compare with the spec too: after another client has restored the old model, a new machine matches that model.
    const outdated = spares.map((spare) => comparedWith(spare, asked)).find(isOutOfDate)
    if (outdated !== undefined) {
      const { model } = await capabilityOf(step.connections.machines, 'groups').group(group, step.attempt.signal)
      if (modelChange(asked, model) !== null)
        throw failure(
          'NodeChanged',
          `the new node ${nameOf(outdated)} is out of date (${sayDifferences(outdated.need.differences)}), because another client changed the model of ${group}. Find that client, then start the rollout again`,
        )
    }
    return spares.map(({ machine: { id, name, providerId }, node }) => {
      const mayLose = acceptedLosses(changes, id)
      if (node !== null)
        return { node: node.name, uid: node.uid, machineId: id, machineName: name, providerId, mayLose }
      throw failure(
        'NodeChanged',
        `another client deleted the Node of the new machine ${name}. Check this machine, then start the rollout again`,
      )
    })
  },
)

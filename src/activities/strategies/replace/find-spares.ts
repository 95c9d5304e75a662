import { failure } from '../../../api/failures.js'
import { modelChange } from '../../../core/group-model.js'
import { NO_SETTINGS, nameOf } from '../../../core/model.js'
import { addedMachines } from '../../../core/record.js'
import { sparesToVerify } from '../../../core/strategies/replace/spares-to-verify.js'
import { differences } from '../../../core/strategies/rules.js'
import { grouped } from '../../../ports/grouped-machines.js'
import { readFacts } from '../../cluster/facts.js'
import { defineStep } from '../../run/define-step.js'

/** Returns the new nodes of a group that this rollout has not verified yet. */
export const findSpares = defineStep<'findSpares'>(
  { does: 'find the new node for', refusedAs: 'VerifyFailed' },
  async ({ spec, node: { group = '', pool }, known, counted }, step) => {
    const { members, machines, record, pools } = await readFacts(step, spec.pools, 'now')
    const added = addedMachines(record.value.groups, machines)
    const unverified = members.filter(
      ({ machine }) => machine.group === group && added.has(machine.id) && !known.includes(machine.id),
    )
    const spares = sparesToVerify(unverified, counted)
    const asked = pools.find(({ name }) => name === pool)?.asked ?? NO_SETTINGS
    // Compare with the spec too: after another client has restored the old model, a new machine matches that model.
    const outdated = spares.find(({ machine }) => differences(machine, asked).length > 0)
    if (outdated !== undefined) {
      const found = differences(outdated.machine, asked).map(({ text }) => text)
      const { model } = await grouped(step.connections.machines).group(group, step.attempt.signal)
      if (modelChange(asked, model) !== null)
        throw failure(
          'NodeChanged',
          `the new node ${nameOf(outdated)} is out of date (${found.join(', ')}), because another client changed the model of ${group}. Find that client, then start the rollout again`,
        )
    }
    return spares.map(({ machine: { id, name, providerId }, node }) => {
      if (node !== null) return { node: node.name, uid: node.uid, machineId: id, machineName: name, providerId }
      throw failure(
        'NodeChanged',
        `another client deleted the Node of the new machine ${name}. Check this machine, then start the rollout again`,
      )
    })
  },
)

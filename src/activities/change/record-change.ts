import { withEvents } from '../../core/change/events.js'
import { isAnothers } from '../../core/record.js'
import { updateRecord } from '../cluster/update-record.js'
import { defineStep, leaseLost } from '../run/define-step.js'

export const recordChange = defineStep<'recordChange'>(
  { does: 'record the change of', refusedAs: 'PreflightFailed' },
  async ({ events }, step) => {
    await updateRecord(step, (record) => {
      if (isAnothers(record, step.holder)) throw leaseLost(record.rollout)
      return { ...record, changes: withEvents(record.changes ?? [], events, step.holder) }
    })
  },
)

import { isOwn, withEvents } from '../../core/change/events.ts'
import { isAnothers } from '../../core/model/record.ts'
import { defineStep, leaseLost } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

export const recordChange = defineStep<'recordChange'>(
  { does: 'record the change of', refusedAs: 'PreflightFailed' },
  async ({ events }, step) => {
    await updateRecord(step, (record) => {
      if (isAnothers(record, step.holder)) throw leaseLost(record.rollout)
      const changes = withEvents(record.changes ?? [], events, step.holder)
      if (JSON.stringify(changes) === JSON.stringify(record.changes)) return record
      // A terminated rollout cannot store when it has ended.
      const workedAt = new Date().toISOString()
      const times = { workedAt, ...(events.some(({ kind }) => kind === 'touched') && { touchedAt: workedAt }) }
      return { ...record, changes: changes.map((one) => (isOwn(one, step.holder) ? { ...one, ...times } : one)) }
    })
  },
)

import { REBOOTED } from '../../../core/jobs/reboot.js'
import { isAnothers } from '../../../core/record.js'
import { updateRecord } from '../../cluster/update-record.js'
import { defineStep, leaseLost } from '../../run/define-step.js'

export const recordReboot = defineStep<'recordReboot'>(
  { does: 'record the reboot of', refusedAs: 'VerifyFailed' },
  async ({ node }, step) => {
    await updateRecord(step, (record) => {
      if (isAnothers(record, step.holder)) throw leaseLost(record.rollout)
      const { reboot } = record
      if (!reboot) return record
      return { ...record, reboot: { ...reboot, bootIds: { ...reboot.bootIds, [node.machineId]: REBOOTED } } }
    })
  },
)

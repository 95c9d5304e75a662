import { defineStep } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { tellOfNotice } from './announced-node.ts'

export const reportNotice = defineStep<'reportNotice'>(
  { does: 'report a notice in', refusedAs: 'NotAllowed' },
  (job, step) =>
    tellOfNotice(step, job, normal('NoderollNotice', 'Azure has announced an event for which noderoll does not drain')),
)

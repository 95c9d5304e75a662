import type { NoticeActivities } from '../../api/notices.ts'
import type { World } from '../../ports/connections.ts'
import type { WithLimit } from '../run/define-step.ts'
import { approveNotice } from './approve-notice.ts'
import { awaitNoticeEnd } from './await-notice-end.ts'
import { cordonAnnouncedNode } from './cordon-announced-node.ts'
import { drainAnnouncedNode } from './drain-announced-node.ts'
import { reportNotice } from './report-notice.ts'
import { uncordonAnnouncedNode } from './uncordon-announced-node.ts'
import { verifyAnnouncedNode } from './verify-announced-node.ts'

/** These steps need no activity slot: the drains of a rollout must not use up the time of a notice. */
export function noticeActivities(world: World): WithLimit<NoticeActivities> {
  return {
    reportNotice: reportNotice(world),
    cordonAnnouncedNode: cordonAnnouncedNode(world),
    drainAnnouncedNode: drainAnnouncedNode(world),
    approveNotice: approveNotice(world),
    awaitNoticeEnd: awaitNoticeEnd(world),
    verifyAnnouncedNode: verifyAnnouncedNode(world),
    uncordonAnnouncedNode: uncordonAnnouncedNode(world),
  }
}

import type { NoticeActivities } from '../../api/notices.js'
import type { World } from '../../ports/connections.js'
import type { WithLimit } from '../run/define-step.js'
import { approveNotice } from './approve-notice.js'
import { awaitNoticeEnd } from './await-notice-end.js'
import { cordonAnnouncedNode } from './cordon-announced-node.js'
import { drainAnnouncedNode } from './drain-announced-node.js'
import { reportNotice } from './report-notice.js'
import { uncordonAnnouncedNode } from './uncordon-announced-node.js'
import { verifyAnnouncedNode } from './verify-announced-node.js'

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

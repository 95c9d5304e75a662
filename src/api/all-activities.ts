import type { RolloutActivities } from './activities.js'
import type { NoticeActivities } from './notices.js'

export interface Activities extends RolloutActivities, NoticeActivities {}

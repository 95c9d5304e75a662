import type { ReleasedActivities } from '../../api/activities.js'
import type { World } from '../../ports/connections.js'
import { chooseNodes } from '../batch/choose-nodes.js'
import { restoreServices } from './restore-services.js'
import { updateServices } from './update-services.js'
import { verifyNode } from './verify-node.js'

export function releasedActivities(world: World): ReleasedActivities {
  return {
    nextBatch: chooseNodes(world),
    updateServices: updateServices(world),
    restoreServices: restoreServices(world),
    verifyNode: verifyNode(world),
  }
}

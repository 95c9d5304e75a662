import type { RolloutActivities } from '../../../api/activities.js'
import type { TaskActivities } from '../../../api/tasks.js'
import type { World } from '../../../ports/connections.js'
import type { WithLimit } from '../../run/define-step.js'
import { awaitTask } from './await-task.js'
import { awaitVersions } from './await-versions.js'
import { confirmTask } from './confirm-task.js'
import { prepareTask } from './prepare-task.js'
import { startTask } from './start-task.js'

export function taskActivities(world: World): WithLimit<TaskActivities & Pick<RolloutActivities, 'startTask'>> {
  return {
    prepareTask: prepareTask(world),
    startTask: startTask(world),
    awaitTask: awaitTask(world),
    awaitVersions: awaitVersions(world),
    confirmTask: confirmTask(world),
  }
}

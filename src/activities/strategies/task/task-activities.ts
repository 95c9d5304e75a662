import type { RolloutActivities } from '../../../api/activities.ts'
import type { TaskActivities } from '../../../api/tasks.ts'
import type { World } from '../../../ports/connections.ts'
import type { WithLimit } from '../../run/define-step.ts'
import { awaitTask } from './await-task.ts'
import { awaitVersions } from './await-versions.ts'
import { confirmTask } from './confirm-task.ts'
import { prepareTask } from './prepare-task.ts'
import { startTask } from './start-task.ts'

export function taskActivities(world: World): WithLimit<TaskActivities & Pick<RolloutActivities, 'startTask'>> {
  return {
    prepareTask: prepareTask(world),
    startTask: startTask(world),
    awaitTask: awaitTask(world),
    awaitVersions: awaitVersions(world),
    confirmTask: confirmTask(world),
  }
}

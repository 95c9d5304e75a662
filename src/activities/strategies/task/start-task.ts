import { failure } from '../../../api/failures.ts'
import type { TaskJob } from '../../../api/tasks.ts'
import { taskOf } from '../../../core/model/task.ts'
import { begun } from '../../../core/model/task-progress.ts'
import { whyWorkersWait } from '../../../core/tasks/versions.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { readFacts } from '../../cluster/facts.ts'
import { TakeDown, whyNotStopped } from '../../machine/take-down.ts'
import { defineStep, type Step } from '../../run/define-step.ts'
import { normal, warning } from '../../run/node-events.ts'
import { waitFor } from '../../run/wait.ts'
import { readApiVersions } from '../../tasks/api-versions.ts'
import { readCall, writeProgress } from '../../tasks/task-call.ts'

/** Starts the program `apply` after the same checks as a stop. A later attempt finds the run, and starts nothing. */
export const startTask = defineStep<'startTask', 'needsLease'>(
  {
    does: 'start the task on',
    refusedAs: 'MachineFailed',
    events: {
      began: ({ spec }) => normal('NoderollApplying', `Running the task ${taskOf(spec).name} on the host`),
      ended: (end) => (end.kind === 'notDrained' ? warning('NoderollNotDrained', end.why) : null),
      failedAs: 'NoderollTaskFailed',
    },
  },
  async (input, step) => {
    const { attempt } = step
    const tasks = capabilityOf(step.connections.machines, 'tasks')
    const run = { program: 'apply', id: input.token } as const
    const { call, progress } = await readCall(step, input)
    if ((await tasks.stateOf(call, run, attempt.signal)).kind !== 'notStarted') return { kind: 'stopped' }
    const takeDown = new TakeDown(input, step)
    try {
      await mustFollowApiServers(step, input)
      const node = await waitFor(attempt, { slowestSeconds: 1, limit: null, look: () => takeDown.check(step) })
      await takeDown.mark(step, node)
      await writeProgress(step, input, begun(progress, node?.kubeletVersion))
      attempt.mayStillAct()
      await takeDown.send(() => tasks.start(call, run, attempt.signal).then(() => null))
    } catch (error) {
      await takeDown.takeBack(step)
      return whyNotStopped(error)
    }
    return { kind: 'stopped' }
  },
)

/** The plan has checked this too. But a rollout can leave out a control node later, for example in quarantine. */
async function mustFollowApiServers(step: Step, { spec, node }: TaskJob): Promise<void> {
  const { kubernetesVersion } = taskOf(spec)
  if (kubernetesVersion === null || node.type !== 'worker') return
  const facts = await readFacts(step, spec.pools, 'recent', 'recent')
  const why = whyWorkersWait(facts, await readApiVersions(step, facts), kubernetesVersion)
  if (why.length > 0) throw failure('PreflightFailed', why.join('; '))
}

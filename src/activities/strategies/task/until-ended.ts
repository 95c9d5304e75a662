import { type FailureType, failure } from '../../../api/failures.ts'
import { PortError } from '../../../ports/errors.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import type { TaskCall, TaskRun } from '../../../ports/tasks.ts'
import type { Step } from '../../run/define-step.ts'
import { waitFor } from '../../run/wait.ts'

interface Awaited {
  readonly call: TaskCall
  readonly run: TaskRun
  readonly host: string
  readonly timeoutSeconds: number
  /** How long the step had worked before the program began. */
  readonly sinceSeconds: number
  readonly failsAs: FailureType
  /** Called if the program has not started. */
  start(): Promise<void>
}

/** Waits until a program has succeeded, and returns the boot id of its host. Never kills it: that could break packages. */
export function untilEnded({ connections, attempt }: Step, awaited: Awaited): Promise<string> {
  const { call, run, host, timeoutSeconds, failsAs } = awaited
  const tasks = capabilityOf(connections.machines, 'tasks')
  const what = `${run.program} of task ${call.name}`
  let output = ''
  // An earlier step starts `apply`.
  let hasStarted = run.program === 'apply'
  return waitFor<string>(attempt, {
    slowestSeconds: 1,
    // Each poll starts processes on the host, which slow the program down. So rest at least as long as a poll takes.
    leastSeconds: 0,
    limit: {
      seconds: awaited.sinceSeconds + timeoutSeconds,
      fail: (why) =>
        failure(
          failsAs,
          `${what} did not end within ${timeoutSeconds} s (task.timeout), and noderoll has not stopped it: ${why.join('; ')}${output}`,
        ),
    },
    look: async () => {
      const state = await tasks.stateOf(call, run, attempt.signal).catch((error: unknown) => {
        if (!hasStarted || !(error instanceof PortError) || error.onlyHere || error.kind === 'notFound') throw error
        // The program itself can break sudo or the login for a moment, for example when it restarts SSSD.
        throw new PortError('unreachable', `could not read the state of ${what}: ${error.message}`, { cause: error })
      })
      hasStarted = true
      if (state.kind === 'notStarted') {
        await awaited.start()
        return { why: [`${what} is starting on ${host}`] }
      }
      output = `. Its output is in ${state.log} on ${host}`
      if (state.kind === 'running') return { why: [`${what} is running on ${host}, as the unit ${state.unit}`] }
      if (state.kind === 'ended' && state.exitCode === 0) return { done: state.bootId }
      if (state.kind === 'ended') throw failure(failsAs, `${what} ended with exit code ${state.exitCode}${output}`)
      const why = state.hasRebooted ? 'the host restarted' : 'something killed it'
      throw failure(failsAs, `${what} was interrupted, because ${why}${output}`)
    },
  })
}

import type { ActivityInterceptorsFactory } from '@temporalio/worker'
import type { NodeJob } from '../../../src/api/activities.ts'

export type StepHook = (activity: string, job: Partial<NodeJob>) => Promise<void>

/** Runs the current hook before each activity of a worker. */
export function beforeEachStep(hook: () => StepHook | null): ActivityInterceptorsFactory {
  return ({ info }) => ({
    inbound: {
      execute: async (input, next) => {
        await hook()?.(info.activityType, input.args[0] as Partial<NodeJob>)
        return next(input)
      },
    },
  })
}

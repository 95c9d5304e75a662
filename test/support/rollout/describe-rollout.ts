import { WorkflowNotFoundError } from '@temporalio/client'
import { afterAll, afterEach, beforeAll, describe } from 'vitest'
import { CLUSTER, RolloutBed, type RolloutBedOptions } from './rollout-bed.ts'

/** Groups rollout tests. These tests share one `RolloutBed`, which is cleaned after each test. */
export function describeRollout(
  title: string,
  options: RolloutBedOptions,
  tests: (bed: RolloutBed) => void | Promise<void>,
): void {
  const bed = new RolloutBed(options)
  describe(title, async () => {
    beforeAll(async () => {
      await bed.connect()
      await endLeftRollout(bed)
    })
    afterEach(() => bed.clean())
    afterAll(() => bed.close())
    await tests(bed)
  })
}

/** Test files take turns in a namespace. A rollout that a failed test has left must not fail all later files. */
export async function endLeftRollout(bed: RolloutBed): Promise<void> {
  try {
    await bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).terminate('left by an earlier test')
  } catch (error) {
    if (!(error instanceof WorkflowNotFoundError)) throw error
  }
}

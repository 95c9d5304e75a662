import type { RolloutSpec } from '../../core/model/spec.ts'
import type { World } from '../../ports/connections.ts'
import { PortError } from '../../ports/errors.ts'
import type { Parsed } from '../../spec/read.ts'

/** Adds the hash of the task's files to the spec, so that all hosts of a rollout get the same files. */
export async function withPinnedTask(world: World, spec: RolloutSpec): Promise<Parsed<RolloutSpec>> {
  const task = spec.job?.task
  if (task === undefined) return { ok: true, value: spec }
  const problems = world.checkTask(task)
  if (problems.length > 0) return { ok: false, problems }
  try {
    const { hash } = await world.readTask(task)
    return { ok: true, value: { ...spec, job: { ...spec.job, task: { ...task, hash } } } }
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return { ok: false, problems: [{ where: 'task', what: error.message, fix: '' }] }
  }
}

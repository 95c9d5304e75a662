import type { JobSpec } from '../spec.js'

/** False for a trial or an urgent job, which must not silence the alert for a missed patch. */
export function isWholePatch({ job, only }: Pick<JobSpec, 'job' | 'only'>): boolean {
  return job?.task?.name === 'patch' && [job.nodes, job.limit, only].every((selection) => selection === undefined)
}

import { mustFinish } from '../drain/filters.ts'
import { sayRemedies } from '../findings/remedy.ts'
import { endsWith, keepVolume, lostClaims } from '../forecast/deleted-claims.ts'
import { isInterruptedJob } from '../forecast/impact.ts'
import { drainedAmong } from '../forecast/impact-facts.ts'
import { erasedEmptyDirs, filesLeftBehind } from '../forecast/lost-files.ts'
import { podName } from '../model/pods.ts'
import { workloadOf } from '../workloads/workload.ts'
import { inBoth } from './both.ts'
import { withDefaults } from './refusals.ts'
import type { Found } from './report.ts'
import type { TwoDrains } from './two-drains.ts'

export function* losses({ plain }: TwoDrains): Iterable<Found> {
  for (const claim of lostClaims(plain.deletedClaims ?? [], plain.pods, endsWith(plain.drains, plain.policy)))
    yield {
      code: 'claimDeleted',
      subject: workloadOf(claim.users[0]) ?? `pod ${podName(claim.users[0])}`,
      nodes: drainedAmong(claim.users, plain),
      volumes: [claim.name],
      reason: `its claim ${claim.name} is being deleted, and loses its volume when its last pod is evicted`,
      remedy: sayRemedies([keepVolume(claim)]),
      remedies: [keepVolume(claim)],
      plain: 'yes',
      noderoll: 'refuses',
    }
  const remedy = 'If you need those files, keep them in a plain PersistentVolumeClaim'
  yield* inBoth([...filesLeftBehind(plain), ...erasedEmptyDirs(plain).map((one) => ({ ...one, remedy }))])
  for (const pod of plain.pods.filter((one) => isInterruptedJob(one, plain)))
    yield {
      code: 'jobEnds',
      subject: `pod ${podName(pod)}`,
      nodes: [pod.nodeName ?? ''],
      reason: 'it runs a job, and the eviction ends that run',
      remedy: 'Drain after the job has finished, or let the job save its progress',
      plain: 'yes',
      noderoll: mustFinish(pod, withDefaults(plain).policy) ? 'no' : 'yes',
    }
}

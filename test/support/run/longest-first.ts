import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** The slowest test files. They start early, so that the other test processes do not wait for them at the end. */
const SLOW = [
  'test/real/install/deploy.test.ts',
  'test/real/ssh/control-plane.test.ts',
  'test/real/ssh/crash.test.ts',
  'test/real/ssh/services.test.ts',
  'test/real/ssh/faults.test.ts',
  'test/faults/rollout/scale-set-crash-surge.test.ts',
  'test/faults/rollout/scale-set-crash-no-surge.test.ts',
  'test/faults/rollout/crash.test.ts',
  'test/faults/chaos/chaos.test.ts',
  'test/faults/rollout/races.test.ts',
  'test/cli/commands.test.ts',
  'test/faults/rollout/cloudstack-errors.test.ts',
  'test/faults/rollout/scale-set-terminated.test.ts',
  'test/faults/rollout/scale-set-disturbed.test.ts',
  'test/faults/rollout/azure-crash.test.ts',
  'test/faults/cli/unreachable.test.ts',
  'test/faults/cli/outage.test.ts',
  'test/faults/rollout/scale-set-crash-in-place.test.ts',
  'test/faults/rollout/cloudstack-crash.test.ts',
  'test/rollout/replace/every-new-node.test.ts',
  'test/worker/run.test.ts',
  'test/rollout/drain/own-cordon.test.ts',
  'test/rollout/drain/quarantine.test.ts',
  'test/real/etcd/views.test.ts',
  'test/real/etcd/rollout.test.ts',
  'test/real/web-ui/web-ui.test.ts',
  'test/real/install/package.test.ts',
  'test/activities/drain-answers.test.ts',
]

/**
 * Starts the slowest test files early. Without an earlier run, Vitest does not know which files are slow. Slow and fast
 * files alternate, because slow tests mainly wait and use little CPU time.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    let place = 0
    for (const path of SLOW) {
      const at = sorted.findIndex(({ moduleId }) => moduleId.endsWith(path))
      if (at < 0) continue
      sorted.splice(place, 0, ...sorted.splice(at, 1))
      place += 2
    }
    return sorted
  }
}

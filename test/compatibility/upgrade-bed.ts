import { hostname } from 'node:os'
import type { WorkflowHandle } from '@temporalio/client'
import { beforeEach, expect, onTestFinished } from 'vitest'
import { progressQuery } from '../../src/api/messages.ts'
import type { RolloutRequest } from '../../src/spec/schema.ts'
import { isCordoned } from '../support/rollout/batch-nodes.ts'
import { type CommandWorker, startCommandWorker } from '../support/rollout/command-worker.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { marksOf, type RolloutBed } from '../support/rollout/rollout-bed.ts'
import type { RolloutEnd } from '../support/rollout/rollout-end.ts'
import { allowTestPod } from '../support/rollout/test-pod-role.ts'
import { compiled } from '../support/run/compiled.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { waitUntil } from '../support/wait.ts'
import { installRelease, isInHistory, type Release, releasesFrom } from './releases.ts'

const RECORD = '/api/v1/namespaces/kube-system/configmaps/noderoll'

/** Time limits that also last while a worker starts on a slow machine. */
export const PATIENT = {
  batchTimeout: '20m',
  machineTimeout: '4m',
  releaseTimeout: '4m',
  drain: { timeout: '4m' },
  preflight: { timeout: '4m' },
  verify: { timeout: '4m', settle: 0 },
} satisfies Partial<RolloutRequest>

export const ONE_BY_ONE = { ...PATIENT, pools: { worker: { offering: 'large' } } }
export const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large', maxUnavailable: 2 } } }

/** Groups tests that run programs of a release. */
export function describeUpgrade(title: string, release: Release, tests: (bed: RolloutBed) => void): void {
  describeRollout(`${title} ${release}`, {}, (bed) => {
    beforeEach(async ({ skip }) => {
      if (!(await isInHistory(release))) skip(`the git history does not contain ${release}; run git fetch --unshallow`)
      bed.usesDefaults = true
      await allowTestPod(bed)
      // The first releases refuse the field `workloads`.
      if (!releasesFrom('d6cf829c').includes(release)) bed.workloadsTimeout = null
      // As in deploy/records.yaml of the releases.
      await bed.kube.api.ok('PATCH', RECORD, { data: { version: '1' } })
    })
    tests(bed)
  })
}

export function connectionFlags({ address, namespace, taskQueue }: RolloutBed): string[] {
  return ['--address', address, '--namespace', namespace, '--task-queue', taskQueue]
}

/** Runs `noderoll worker` of a version until the test ends. */
export async function startWorkerOf(
  bed: RolloutBed,
  version: Release | 'current',
  ...flags: string[]
): Promise<CommandWorker> {
  const installation =
    version === 'current'
      ? { command: await compiled('src/cli/main.ts'), bundle: (await workflowBundle()).codePath }
      : await installRelease(version)
  const log = (text: string): boolean => process.stderr.write(`${version}: ${text}`)
  const access = version === 'current' || releasesFrom('19967ced').includes(version) ? bed.access : undefined
  const worker = await startCommandWorker(installation, [...connectionFlags(bed), ...flags], log, access)
  onTestFinished(() => worker.end('SIGKILL'))
  return worker
}

function identityOf({ pid }: CommandWorker): string {
  return `${pid}@${hostname()}`
}

/** Kills a worker, and lets the next worker continue at once. */
export async function killWorker(bed: RolloutBed, worker: CommandWorker): Promise<void> {
  await worker.end('SIGKILL')
  await bed.workflows.continueWithout(identityOf(worker))
}

/** Starts a rollout on a worker of the release. Resolves after `arrange` has used its argument to kill this worker. */
export async function beginAndKill(
  bed: RolloutBed,
  release: Release,
  spec: object,
  arrange: (kill: () => void) => unknown,
): Promise<WorkflowHandle> {
  const worker = await startWorkerOf(bed, release)
  const killed = new Promise<void>((resolve) => void arrange(() => resolve(worker.end('SIGKILL'))))
  const handle = await bed.start(spec)
  const earlyEnd = await Promise.race([killed, bed.endOf(handle)])
  expect(earlyEnd, 'the end of the rollout before the kill').toBeUndefined()
  await bed.workflows.continueWithout(identityOf(worker))
  return handle
}

export async function untilPaused(handle: WorkflowHandle): Promise<void> {
  await waitUntil(async () => (await handle.query(progressQuery)).phase === 'paused', {
    for: 'the pause',
    everyMs: 500,
  })
}

export async function expectReleased(bed: RolloutBed): Promise<void> {
  expect((await bed.nodes()).filter((node) => isCordoned(node) || marksOf(node).length > 0)).toEqual([])
  expect([await bed.leaseHolder(), (await bed.record())?.state]).toEqual([null, 'Running'])
}

export async function expectEachResizedOnce(bed: RolloutBed): Promise<void> {
  for (const { name, power, offering } of bed.cluster.machines) {
    const acts = bed.acts().filter((act) => act.endsWith(` ${name}`))
    expect([power, offering, ...acts]).toEqual([
      'running',
      'large',
      `stop ${name}`,
      `setOffering ${name}`,
      `start ${name}`,
    ])
  }
  await expectReleased(bed)
}

export function doneWith(count: number): object {
  return { kind: 'completed', result: { outcome: 'done', done: { count } } }
}

/** Waits until a worker has handed this run over, and returns the end of the run that has taken its place. */
export async function endAfterHandOver(bed: RolloutBed, old: WorkflowHandle): Promise<RolloutEnd> {
  const newest = bed.client.workflow.getHandle(old.workflowId)
  const hasEnded = async () =>
    !['RUNNING', 'TERMINATED', 'CONTINUED_AS_NEW'].includes((await newest.describe()).status.name)
  await waitUntil(hasEnded, { for: 'the end of the hand-over', timeoutMs: 240_000, everyMs: 500 })
  return bed.endOf(newest)
}

export function handedOver(...names: string[]): object {
  const lastError = expect.stringContaining('an upgrade of noderoll')
  return { kind: 'completed', result: { outcome: 'cancelled', lastError, done: { names } } }
}

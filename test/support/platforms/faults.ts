import { expect, it, onTestFinished, vi } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { TEST_ACCESS } from '../rollout/access.ts'
import { describeRollout } from '../rollout/describe-rollout.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { expectInService, startNodesOn } from './nodes-on-platform.ts'
import type { StartPlatform, TestPlatform } from './platform.ts'

const DONE = { kind: 'completed', result: { outcome: 'done' } }

/** Defines the rollouts that each built-in driver must survive. */
export function describeFaults(title: string, startPlatform: StartPlatform): void {
  describeRollout(title, {}, (bed) => {
    it('resizes a node although the replies to its stop and its resize are lost', async () => {
      const platform = await startPlatform()
      const { resize } = await prepareRollouts(platform, bed)
      await platform.loseNextReply('stop')
      await platform.loseNextReply('resize')
      await bed.startWorker()

      expect(await bed.roll(resize)).toMatchObject(DONE)

      expect(await platform.countLostReplies()).toBe(2)
      await expectInService(platform, bed, platform.large)
    })

    it('reboots a node although the reply to its start is lost', async () => {
      const platform = await startPlatform()
      const { reboot } = await prepareRollouts(platform, bed)
      const bootId = async () => (await bed.node('w-1')).status.nodeInfo.bootID
      const oldBootId = await bootId()
      await platform.loseNextReply('start')
      await bed.startWorker()

      expect(await bed.roll(reboot)).toMatchObject(DONE)

      expect(await platform.countLostReplies()).toBe(1)
      expect(await bootId()).not.toBe(oldBootId)
      await expectInService(platform, bed, platform.small)
    })

    it('continues on another worker if the first is killed while the VM is off', async () => {
      const platform = await startPlatform()
      const { resize } = await prepareRollouts(platform, bed)
      const killPoint = { activity: 'resizeMachine', phase: 'before', afterMs: 0 } as const
      const first = await bed.startWorkerProcess(bed.namespace, { killPoint })
      const rollout = await bed.start(bed.spec(resize))
      expect(await Promise.race([first.exited(), rollout.result()])).toBe('SIGKILL')
      expect(await platform.states()).toMatchObject({ 'w-1': `stopped ${platform.small.name}` })

      await bed.startWorker()

      expect(await bed.endOf(rollout)).toMatchObject(DONE)
      await expectInService(platform, bed, platform.large)
    })

    it('returns the node to service with its old size if the new size finds no capacity after the stop', async () => {
      const platform = await startPlatform()
      const { resize } = await prepareRollouts(platform, bed)
      await platform.runOutOfCapacity()
      await bed.startWorker()

      const end = await bed.roll(resize)

      expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable' })
      await expectInService(platform, bed, platform.small)
    })
  })
}

/** Starts the nodes from `w-1` on, and gives the next workers the login and access. Returns the fields of two specs. */
export async function prepareRollouts(
  platform: TestPlatform,
  bed: RolloutBed,
  workers = 1,
): Promise<Record<'resize' | 'reboot', Partial<RolloutRequest>>> {
  const { program, target, env, large } = platform
  await startNodesOn(platform, bed, { workers })
  bed.access = { ...TEST_ACCESS, programs: [program], programTargets: [target] }
  for (const [name, value] of Object.entries({ ...env, ACCESS: JSON.stringify(bed.access) })) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  const machines = { provider: 'program' as const, program, targets: [target] }
  const common = { machines, machineTimeout: '3m', batchTimeout: '10m' }
  return {
    resize: { ...common, pools: { worker: { offering: large.name } } },
    reboot: { ...common, pools: { worker: {} }, reboot: true },
  }
}

import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { follow } from '../../support/open-change/remedies.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { fewestAvailable } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { placeApplication, placeDatabase, REBOOT } from '../../support/rollout/tied-pods.ts'
import { variants } from '../../support/run/variants.ts'

const DB = { matchLabels: { app: 'db' } }

describeRollout('a pod that only its own node can run', { proxy: true }, (bed) => {
  async function start(node: string, workers = 2): Promise<void> {
    await bed.startCluster({ workers })
    await placeDatabase(bed, node)
    await bed.startWorker()
  }
  const evictedApps = (): string[] =>
    bed.proxy.requests.flatMap(({ path }) => /pods\/(\w+).*\/eviction/.exec(path)?.[1] ?? [])

  type Case = [string, string, number, RolloutRequest['drain'], string]
  it.each<Case>([
    ['after the proof of the first node', 'w-2', 1, {}, 'web'],
    ...variants<Case>(
      ['after its application has moved', 'w-1', 1, { startFirst: 'auto' }, 'web'],
      ['after the pace of its application', 'w-1', 2, {}, 'web'],
      ['first if drain.order says so, and then nothing waits', 'w-2', 1, { order: [DB, 'rest'] }, 'db'],
    ),
  ])('goes %s', async (_, node, replicas, drain, first) => {
    await start(node)
    await placeApplication(bed, Array(replicas).fill(node))
    await allowStartFirst(bed)

    const end = await bed.roll({ ...REBOOT, drain: { timeout: '60s', ...drain } })

    expect(outcomeOf(end), sayEnd(end)).toBe('done')
    expect(stopped(bed)).toEqual(['w-1', 'w-2'])
    expect(evictedApps().slice(0, replicas)).toEqual(Array(replicas).fill(first))
  })

  it('keeps its node out of the rollout while another client has cordoned it', async () => {
    await start('w-1', 3)
    await patchNode(bed, 'w-1', { spec: { unschedulable: true } })
    const fewest = await fewestAvailable(bed, 'db')

    const { skipped, findings } = await planOf(bed, bed.spec(REBOOT))
    const end = await bed.roll(REBOOT)

    expect(skipped).toMatchObject([{ name: 'w-1', why: expect.stringContaining('default/db-0') }])
    expect([outcomeOf(end), stopped(bed), fewest()], sayEnd(end)).toEqual(['Incomplete', ['w-2', 'w-3'], 1])
    expect(JSON.stringify(end)).toContain('noderoll uncordon w-1')
    for (const remedy of findings?.flatMap(({ remedies = [] }) => remedies) ?? []) await follow(bed, remedy, REBOOT)
    expect(outcomeOf(await bed.roll(REBOOT))).toBe('done')
    expect(stopped(bed)).toContain('w-1')
  })
})

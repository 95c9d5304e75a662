// The real OpenTofu manages pools of simulated nodes. Each pool has two nodes, such as blue-1 and blue-2.

import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { labelNodes } from '../rollout/batch-nodes.ts'
import { drainShell } from '../rollout/drain-shell.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { compiled } from '../run/compiled.ts'
import { ensureOpenTofu, poolsInState, servePools, type WrittenPool, writePools } from './pool-project.ts'

/** `roles` has the label `role` of a pool's nodes, if that is not `web`. Null stands for none. */
export async function startPoolBed(bed: RolloutBed, roles: Record<string, string | null> = {}) {
  const { cloud, kubelets } = await bed.startCluster({ workers: 0 })
  const [{ commands }, main] = [await drainShell(bed), await compiled('src/cli/main.ts')]
  const tofu = await ensureOpenTofu()
  const nodesOf = (pool: string) => [`${pool}-1`, `${pool}-2`]
  const existing = new Set<string>()
  const server = await servePools(async (pool) => {
    existing.add(pool)
    for (const name of nodesOf(pool))
      cloud.addMachine({ cluster: bed.cluster.name, name, type: 'worker', offering: 'small' })
    await kubelets.untilReady(nodesOf(pool))
    const role = roles[pool] === undefined ? 'web' : roles[pool]
    await Promise.all([labelNodes(bed, nodesOf(pool), { pool, ...(role && { role }) }), bed.untilNodesTakePods()])
  })
  onTestFinished(() => void server.close())
  const inputs = { program: [process.execPath, main], context: 'prod', soak: '1s', options: ['--ready-timeout', '1m'] }
  const run = (...words: string[]) => commands.runProgram(tofu, [...words, '-no-color'])

  async function write(pools: Record<string, WrittenPool>): Promise<void> {
    const complete = Object.entries(pools).map(([key, one]) => [
      key,
      { ...one, move: one.move && { ...inputs, ...one.move } },
    ])
    await writePools(commands.folder, server, Object.fromEntries(complete))
    await run('init')
  }

  async function applyAll(written: Record<string, WrittenPool>, ...more: string[]) {
    await write(written)
    const { code, stdout, stderr } = await run('apply', '-auto-approve', ...more)
    const pools = (await poolsInState(commands.folder)).sort()
    for (const gone of existing.difference(new Set(pools))) {
      existing.delete(gone)
      for (const name of nodesOf(gone)) {
        cloud.removeMachine(name)
        await bed.kube.api.call('DELETE', `/api/v1/nodes/${name}`)
      }
    }
    return { code, pools, text: `${stdout}${stderr}`.replace(/\s+/g, ' ') }
  }

  return {
    commands,
    run,
    write,
    applyAll,
    apply: (name: string, move: object = {}, ...more: string[]) => applyAll({ pool: { name, move } }, ...more),
    /** Creates pools before the module is added. The times of plans and nodes count whole seconds. */
    async createEarlier(pools: Record<string, WrittenPool>): Promise<void> {
      await applyAll(pools)
      await sleep(2_000)
    },
  }
}

import { it } from 'vitest'
import { EXIT } from '../../src/cli/output/exit-codes.ts'
import { PATIENTLY } from '../support/cluster/cluster.ts'
import { APPS, type KarpenterBed, openKarpenterBed, POOL } from '../support/karpenter/karpenter-bed.ts'
import type { Ended } from '../support/rollout/command.ts'
import { waitUntil } from '../support/wait.ts'

async function capAndMove({ kubectl, commands }: KarpenterBed, ...options: string[]): Promise<Ended> {
  await kubectl('patch', 'nodepool', 'old', '--type=merge', '-p', '{"spec":{"limits":{"cpu":"0"}}}')
  const move = ['drain', '-l', `${POOL}=old`, '--to', `${POOL}=new`, '--autoscaler']
  const ended = await commands.run([...move, ...options, '--yes'])
  console.log(ended.stdout, ended.stderr)
  return ended
}

/** Karpenter writes this event when it has considered a node, and has left it because of its annotation. */
async function untilSpared({ kubectl }: KarpenterBed, nodes: readonly string[]): Promise<void> {
  const isSpared = async (node: string): Promise<boolean> => {
    const fields = `--field-selector=reason=DisruptionBlocked,involvedObject.name=${node}`
    return (await kubectl('get', 'events', fields, '-o=jsonpath={..message}')).includes('karpenter.sh/do-not-disrupt')
  }
  for (const node of nodes) await waitUntil(() => isSpared(node), { for: `Karpenter to spare ${node}`, ...PATIENTLY })
}

it.concurrent('moves to an empty NodePool, and lets Karpenter remove the old nodes only after the all-clear', async (test) => {
  const { expect } = test
  const bed = await openKarpenterBed(test)
  const old = bed.nodesOf('old')
  expect([old.length, bed.nodesOf('new')]).toEqual([2, []])

  const { code, stdout } = await capAndMove(bed, '--soak', '45s')

  expect(code).toBe(EXIT.done)
  expect(stdout).toContain('You can delete the old pool.')
  // Without the protection, Karpenter would have taken each node within the soak.
  expect(old.filter((name) => bed.node(name))).toEqual(old)
  await untilSpared(bed, old)
  for (const [app, replicas] of Object.entries(APPS)) expect(bed.poolsOf(app)).toEqual(Array(replicas).fill('new'))

  await waitUntil(() => old.some((name) => !bed.node(name)), { for: 'Karpenter to remove an old node', ...PATIENTLY })
  await bed.kubectl('delete', 'nodepool', 'old')
  await waitUntil(() => old.every((name) => !bed.node(name)), { for: 'the old pool to go', ...PATIENTLY })
  expect(Object.keys(APPS).filter((app) => bed.fewest[app] === 0)).toEqual([])
})

it.concurrent('stops a bad move, and returns the pods to the old nodes, which Karpenter has not removed', async (test) => {
  const { expect } = test
  const bed = await openKarpenterBed(test, { failingApps: ['api'] })
  const old = bed.nodesOf('old')

  const { code, stdout, stderr } = await capAndMove(bed)

  expect(code).toBe(EXIT.failed)
  expect(stdout + stderr).toContain('protected from scale-down')
  expect(bed.poolsOf('api')).toEqual(['old', 'old'])
  expect(bed.fewest.api).toBe(1)
  await untilSpared(bed, old)

  // The old nodes have room again, so Karpenter consolidates the new ones.
  const isBack = (): boolean =>
    Object.entries(APPS).every(([app, count]) => bed.poolsOf(app).filter((pool) => pool === 'old').length === count)
  await waitUntil(isBack, { for: 'all pods to run on the old nodes', ...PATIENTLY })
  expect(bed.nodesOf('old')).toEqual(old)
  expect(old.filter((name) => bed.node(name)?.spec.unschedulable)).toEqual([])
})

import { expect } from 'vitest'
import { podsOf, runWorkload } from '../rollout/batch-pods.ts'
import type { CommandBed } from '../rollout/command.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { outputOf } from './unpacked-archive.ts'

/**
 * Starts a pod on w-1, checks the cluster, and drains w-1. Returns the nodes that then have such a pod.
 * It needs a real control plane, and a computer with a kubeconfig and `kubectl-noderoll`.
 */
export async function checkAndDrain(bed: RolloutBed, computer: CommandBed): Promise<unknown[]> {
  const plugin = async (...args: string[]): Promise<string> =>
    outputOf(await computer.runProgram(bed.kube.kubectl, ['noderoll', ...args]))
  const nodesOfWeb = async (): Promise<unknown[]> =>
    (await podsOf(bed.kube.api, 'web')).map(({ spec }) => spec.nodeName)
  await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-1' })
  expect(await nodesOfWeb()).toEqual(['w-1'])

  const report = await plugin('check')
  expect(report).toMatch(/default\/web.*kubectl noderoll (init|drain)/s)

  await plugin('drain', 'w-1', '--yes')
  expect((await bed.node('w-1')).spec.unschedulable).toBe(true)
  return nodesOfWeb()
}

// A model of the play for worker nodes in playbooks/upgrade_cluster.yml of kubernetes-sigs/kubespray, commit 46dbdd3.

import { seconds, sleep } from '../../../test/stories/virtual/clock.ts'
import type { World } from '../../../test/stories/world/world.ts'
import type { ClusterNode } from '../cluster.ts'
import type { End } from '../end.ts'
import { shuffledBatches } from './batches.ts'
import { changeMachine, type DrainTimes, drain, KUBECTL_RETRY_SECONDS, setCordon } from './node-steps.ts'

export interface Kubespray {
  readonly kind: 'kubespray'
  readonly serial: number
  readonly forks: number
}

/** From roles/upgrade/pre-upgrade. */
const DRAIN: DrainTimes = { limitSeconds: 360, retrySeconds: KUBECTL_RETRY_SECONDS }
const DRAIN_RETRIES = 3
const RETRY_DELAY_MS = 10_000
const POLL_SECONDS = 15

export async function rollAsKubespray(world: World, nodes: readonly ClusterNode[], play: Kubespray): Promise<End> {
  for (const batch of shuffledBatches(nodes, play.serial)) {
    await setCordon(world, batch, true)
    const failed: ClusterNode[] = []
    await runTask(batch, play.forks, async (node) => {
      if (!(await drainWithRetries(world, node))) failed.push(node)
    })
    await setCordon(world, failed, false)
    // `any_errors_fatal` ends the play for all hosts.
    if (failed.length > 0) return { kind: 'stopped', why: 'a drain timed out' }
    await runTask(batch, play.forks, (node) => changeMachine(world, node))
    await setCordon(world, batch, false)
  }
  return { kind: 'done' }
}

/** Ansible runs a task on `forks` hosts at a time, and starts the next task when the whole batch has finished. */
async function runTask(
  batch: readonly ClusterNode[],
  forks: number,
  task: (node: ClusterNode) => Promise<void>,
): Promise<void> {
  const queue = batch.values()
  const runFork = async (): Promise<void> => {
    for (const node of queue) await task(node)
  }
  await Promise.all(Array.from({ length: forks }, runFork))
}

async function drainWithRetries(world: World, node: ClusterNode): Promise<boolean> {
  for (let retries = 0; ; retries++) {
    const began = seconds()
    const isEmpty = await drain(world, node, DRAIN)
    const polls = Math.ceil(Math.round(seconds() - began) / POLL_SECONDS)
    await sleep((began + polls * POLL_SECONDS - seconds()) * 1000)
    if (isEmpty || retries === DRAIN_RETRIES) return isEmpty
    await sleep(RETRY_DELAY_MS)
  }
}

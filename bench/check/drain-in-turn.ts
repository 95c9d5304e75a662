import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import type { KubeObject } from '../../simulation/kube-api.ts'
import type { ControlPlane } from '../../test/support/kubernetes/control-plane.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { PODS } from './objects.ts'
import type { RandomNode } from './random-cluster.ts'
import { appOf, isOfDaemonSet, type SteppedCluster } from './stepped-cluster.ts'

/** What has happened. An app or a dead node is a blocker. */
export type Happened = Readonly<
  Record<'blockers' | 'blockedDrains' | 'outages' | 'lostData' | 'lostPods', ReadonlySet<string>>
>

/** Drains each node with the real kubectl. After a block, it deletes the blocking pods, so that the drain can end. */
export async function drainInTurn(
  kube: ControlPlane,
  cluster: SteppedCluster,
  nodes: readonly RandomNode[],
): Promise<Happened> {
  const env = { KUBECONFIG: await kube.kubeconfigFile(), HOME: kube.access.folder }
  const [blockers, blockedDrains] = [new Set<string>(), new Set<string>()]
  const original = new Set((await cluster.pods()).map(({ metadata }) => metadata.uid))
  for (const { name, state } of nodes) {
    await drain(name)
    await cluster.settle()
    await cluster.maintain(name)
    if (state !== 'cordoned') await promisify(execFile)(kube.kubectl, ['uncordon', name], { env })
    await cluster.settle()
  }
  return {
    blockers,
    blockedDrains,
    outages: cluster.down,
    lostData: await cluster.withLostData(),
    lostPods: await cluster.withLostPods(),
  }

  async function drain(node: string): Promise<void> {
    // One run of kubectl lists the pods only once. So the further runs here must leave the pods that have returned.
    for (const { metadata } of (await cluster.pods()).filter(({ spec }) => spec.nodeName === node))
      await kube.api.call('PATCH', `${PODS}/${metadata.name}`, { metadata: { labels: { drain: node } } })
    const podsLeft = async (): Promise<KubeObject[]> =>
      (await cluster.pods()).filter((pod) => pod.metadata.labels?.drain === node && !isOfDaemonSet(pod))
    for (;;) {
      const before = await podsLeft()
      const { code, stderr } = await attempt(node, before)
      if (code === 0) return
      await cluster.settle()
      const left = await podsLeft()
      if (left.length < before.length) continue
      if (left.every(({ metadata }) => metadata.deletionTimestamp)) {
        blockedDrains.add(node)
        return void blockers.add(node)
      }
      const refused = left.filter(({ metadata }) => new RegExp(`cannot delete .*/${metadata.name}\\b`).test(stderr))
      for (const pod of refused.length > 0 ? refused : left) {
        // The successor of a deleted blocker is on this node only because the benchmark has passed the block.
        if (original.has(pod.metadata.uid) || !blockers.has(appOf(pod))) blockedDrains.add(node)
        blockers.add(appOf(pod))
        await cluster.deleteByForce(pod)
      }
      await cluster.settle()
    }
  }

  /** kubectl would pause for 5 s before it repeats a refused eviction. So this ends it when each has its answer. */
  async function attempt(node: string, pods: readonly KubeObject[]): Promise<{ code: number | null; stderr: string }> {
    const start = await kube.audit.mark()
    const child = execFile(
      kube.kubectl,
      ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', `--pod-selector=drain=${node}`],
      { env },
    )
    const closed = once(child, 'close')
    let stderr = ''
    child.stderr?.on('data', (text: string) => {
      stderr += text
    })
    const isAnswered = async (): Promise<boolean> => {
      const answered = new Set((await kube.audit.since(start, { subresource: 'eviction' })).map(({ name }) => name))
      return pods.length > 0 && answered.size >= pods.length
    }
    try {
      await waitUntil(async () => child.exitCode !== null || (await isAnswered()), { for: `the drain of ${node}` })
    } finally {
      child.kill()
    }
    const [code] = await closed
    if (code === 1 && !/cannot delete|error when evicting/.test(stderr)) throw new Error(`kubectl drain: ${stderr}`)
    return { code, stderr }
  }
}

import { createHash } from 'node:crypto'
import type { KubeApi } from '../simulation/kube-api.ts'
import { POD_TIMES } from '../simulation/kubelets/pod-object.ts'
import { DEPLOYMENTS } from './deployment.ts'

export interface App {
  readonly name: string
  readonly replicas: number
  /** `maxUnavailable` of its disruption budget, if it has one. */
  readonly budget: number | null
  readonly startSeconds: number
  readonly stopSeconds: number
}

/** How many of 200 Deployments have each number of replicas. */
const REPLICAS: Readonly<Record<number, number>> = { 1: 40, 2: 60, 3: 56, 6: 24, 12: 14, 25: 5, 60: 1 }
const SIZES = Object.entries(REPLICAS).flatMap(([replicas, count]) => Array<number>(count).fill(Number(replicas)))

/** Returns a number from 0 to 1 that depends only on the words, so that each run gets the same cluster. */
export function chanceOf(...words: readonly string[]): number {
  return createHash('sha256').update(words.join()).digest().readUInt32BE() / 2 ** 32
}

export function appsWith(pods: number): App[] {
  const apps: App[] = []
  for (let placed = 0; placed < pods; placed += apps.at(-1)?.replicas ?? 0) {
    const name = `app-${apps.length + 1}`
    const replicas = Math.min(pods - placed, SIZES[Math.floor(chanceOf(name, 'size') * SIZES.length)] ?? 1)
    const allowed = replicas <= 6 && chanceOf(name, 'strict') < 0.5 ? 1 : Math.ceil(replicas / 4)
    apps.push({
      name,
      replicas,
      budget: replicas > 1 && chanceOf(name, 'budget') < 0.5 ? allowed : null,
      startSeconds: 10 + 80 * chanceOf(name, 'start'),
      stopSeconds: chanceOf(name, 'stop') < 0.1 ? 30 : 5,
    })
  }
  return apps
}

/** Without a budget, noderoll takes a quarter of the pods. */
export function mostUnavailableOf({ replicas, budget }: App): number {
  return budget ?? Math.max(1, Math.floor(replicas / 4))
}

/** `drain.startFirst: auto` keeps a single replica Ready. */
export function leastReadyOf(app: App): number {
  return Math.max(1, app.replicas - mostUnavailableOf(app))
}

/** Thirty of these pods use two thirds of a small machine. */
export async function createApp(api: KubeApi, app: App, speed: number): Promise<void> {
  const { name, replicas, budget, startSeconds, stopSeconds } = app
  const selector = { matchLabels: { app: name } }
  const annotations = {
    [POD_TIMES.startMs]: String((startSeconds * 1000) / speed),
    [POD_TIMES.stopMs]: String((stopSeconds * 1000) / speed),
  }
  const containers = [{ name: 'main', image: 'bench', resources: { requests: { cpu: '44m' } } }]
  const template = { metadata: { labels: selector.matchLabels, annotations }, spec: { containers } }
  await api.ok('POST', DEPLOYMENTS, { metadata: { name }, spec: { replicas, selector, template } })
  if (budget === null) return
  const spec = { selector, maxUnavailable: budget }
  await api.ok('POST', '/apis/policy/v1/namespaces/default/poddisruptionbudgets', { metadata: { name }, spec })
}

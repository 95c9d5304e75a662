import type { PlanReport } from '../../../src/api/activities.ts'
import { BUDGETS } from './batch-pods.ts'
import { fewestAvailable, place } from './placed-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'
import { allowStartFirst } from './start-first-role.ts'

export interface SizedApp {
  /** The number of the worker node of each pod. */
  readonly on: readonly number[]
  /** A small node has 3,840 MiB for pods. */
  readonly memoryMiB: number
  readonly kind?: 'Deployment' | 'StatefulSet'
  readonly maxUnavailable?: number | undefined
}

/** Runs the applications and the worker. Returns a function that names those that have had no available pod since. */
export async function fillCluster(bed: RolloutBed, apps: Readonly<Record<string, SizedApp>>): Promise<() => string[]> {
  const fewest = new Map<string, () => number>()
  for (const [app, { on, memoryMiB, kind = 'Deployment', maxUnavailable }] of Object.entries(apps)) {
    const containers = [{ name: 'main', image: 'app', resources: { requests: { memory: `${memoryMiB}Mi` } } }]
    await place(bed, app, { kind, on: on.map((node) => `w-${node}`), startMs: 200, spec: { containers } })
    const budget = { metadata: { name: app }, spec: { selector: { matchLabels: { app } }, maxUnavailable } }
    if (maxUnavailable !== undefined) await bed.kube.api.ok('POST', BUDGETS, budget)
    fewest.set(app, await fewestAvailable(bed, app))
  }
  await allowStartFirst(bed)
  await bed.startWorker()
  return () => [...fewest].flatMap(([app, count]) => (count() === 0 ? app : []))
}

/** Returns the applications of which the plan says that they will or may be down. */
export function announcedOutages({ findings = [] }: PlanReport): string[] {
  const lines = findings.filter(({ code }) => code === 'workloadDown' || code === 'workloadsMayBeDown')
  return lines.flatMap(({ reason }) => reason.match(/(?<=default\/)\w+/g) ?? [])
}

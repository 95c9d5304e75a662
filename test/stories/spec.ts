// The spec that the user of a story runs.

import { ApplicationFailure } from '@temporalio/common'
import type { RolloutResult } from '../../src/api/results.ts'
import { acceptDataLoss } from '../../src/spec/data-loss.ts'
import type { Spec, WrittenPool } from './init.ts'
import { KEPT_SIZE, NEW_SIZE } from './sizes.ts'
import type { Run, Story } from './story.ts'

export const TARGET = { cluster: 'lab', kubernetes: { kubeconfig: '/unused' }, machines: { provider: 'simulated' } }

export function specOf(story: Story, run: Run, fromInit: Spec | undefined): object {
  const size = run.size ?? NEW_SIZE
  const etcd = story.control && { etcd: { provider: 'simulated' } }
  if (story.isPatch) return { ...fromInit, task: { name: 'patch' }, ...story.spec, ...run.spec }
  const written = fromInit
    ? resized(fromInit, size)
    : { ...TARGET, rollout: true, pools: poolsOf(story, size), ...etcd }
  return { ...written, ...acceptanceOf(story), ...story.spec, ...run.spec }
}

/** Merges the fields of a remedy into a spec. The items of a list are additions. */
export function withFields(spec: object, fields: object = {}): object {
  const merged = Object.entries(fields).map(([name, value]) => {
    const old = Reflect.get(spec, name)
    if (Array.isArray(value)) return [name, [...(old ?? []), ...value]]
    return [name, typeof value === 'object' && typeof old === 'object' ? withFields(old, value) : value]
  })
  return { ...spec, ...Object.fromEntries(merged) }
}

function resized(spec: Spec, offering: string): Spec {
  const edited = (pool: WrittenPool): WrittenPool => (pool.offering === KEPT_SIZE ? pool : { ...pool, offering })
  return {
    ...spec,
    pools: Object.fromEntries(Object.entries(spec.pools ?? {}).map(([name, one]) => [name, edited(one)])),
  }
}

function poolsOf({ nodes = 3, control = 0, kept = 0, pools, atOnce = 1 }: Story, offering: string): object {
  const settings = { offering, maxUnavailable: atOnce }
  const names = Array.from({ length: nodes - control }, (_, at) => `w-${control + at + 1}`)
  const all = names.length > 0 ? [['worker', { ...settings, select: { labels: { pool: 'worker' } } }]] : []
  const listed = (pools ?? (kept > 0 ? [names.length - kept] : undefined))?.map((size, at) => [
    `pool-${at + 1}`,
    { type: 'worker', ...settings, select: { machines: names.splice(0, size) } },
  ])
  return {
    ...(control > 0 && { control: { offering } }),
    ...Object.fromEntries(listed ?? all),
    ...(kept > 0 && { kept: { type: 'worker', offering: KEPT_SIZE, select: { machines: names } } }),
  }
}

/** The user of a story knows which of its apps can do without their files. Up to 0.13.0, no spec could say so. */
export function acceptanceOf({ apps = [], keepsData }: Pick<Story, 'apps' | 'keepsData'>): object {
  const workloads = apps.flatMap(({ name, copies, hostPath }) => (copies || hostPath ? `default/${name}` : []))
  return workloads.length > 0 && !keepsData && 'workloads' in acceptDataLoss.shape
    ? { acceptDataLoss: { workloads } }
    : {}
}

/** The judges take a job that has left something out like one that is done, and ask whether it says so. */
export function orIncomplete(end: Promise<RolloutResult>): Promise<RolloutResult> {
  return end.catch((error: unknown) => {
    if (!(error instanceof ApplicationFailure) || error.type !== 'Incomplete') throw error
    return error.details?.[0] as RolloutResult
  })
}

export function typeOf({ outcome }: RolloutResult): string {
  return outcome === 'incomplete' ? 'done' : outcome
}

// Calls the functions of `noderoll init`, so that a new default reaches the stories and the years by itself.

import { parse } from 'yaml'
import type { Machine } from '../../src/core/model/machine.ts'
import { specText } from '../../src/local/init/spec-text.ts'
import { surveyPools } from '../../src/local/init/survey-pools.ts'
import type { Deadline } from '../../src/ports/deadline.ts'
import { asSshHosts } from '../../src/providers/ssh/recognize.ts'
import { kubernetesOf } from './worker/cluster.ts'
import type { World } from './world/world.ts'

export interface WrittenPool {
  readonly type?: string
  readonly select?: { readonly machines?: readonly string[] }
  readonly offering?: string | readonly string[]
  readonly rootDiskGiB?: number
  readonly maxUnavailable?: number | string
}

export interface Spec {
  readonly pools?: Readonly<Record<string, WrittenPool>>
  readonly [field: string]: unknown
}

export const CLUSTER = { cluster: 'lab', kubernetes: { context: 'lab' } }
const PLATFORM = { provider: 'simulated', options: { url: 'http://unused.invalid', cluster: 'lab' }, advice: [] }
const NO_DEADLINE = new AbortController().signal as Deadline

/** The user has turned on the pools of the control nodes. */
export async function writtenByInit(world: World): Promise<{ spec: Spec; warnings: readonly string[] }> {
  const { cluster, records } = kubernetesOf(world)
  const [{ value: record }, nodes] = [await records.read(NO_DEADLINE), await cluster.nodes(NO_DEADLINE)]
  const found = surveyPools(record, nodes, world.listed as Machine[])
  const pools = found.pools.flatMap((pool) => (pool.type === 'etcd' ? [] : { ...pool, isSuggestion: false }))
  return { spec: writtenBy({ machines: PLATFORM, pools, etcd: PLATFORM as never }), warnings: found.warnings }
}

export async function writtenForHosts(world: World): Promise<Spec> {
  return writtenBy({ machines: asSshHosts(await kubernetesOf(world).cluster.nodes(NO_DEADLINE), []), pools: [] })
}

function writtenBy(survey: Pick<Parameters<typeof specText>[0], 'machines' | 'pools' | 'etcd'>): Spec {
  const usual = { mayStartFirst: true, hasOneControlNode: false, lacksSettings: false, warnings: [] }
  return parse(specText({ ...CLUSTER, ...usual, ...survey }))
}

// What `noderoll drain` reads and stores for the Terraform module, without Temporal and without the lock.

import { type Replaced, type Replacement, replacedBy } from '../core/goals/replaced-pools.ts'
import { union } from '../core/model/change.ts'
import type { PoolsOfModule } from '../core/model/record.ts'
import type { Deadline } from '../ports/deadline.ts'
import { portErrorKind } from '../ports/errors.ts'
import type { Records } from '../ports/records.ts'
import { kubernetes as kubernetesField } from '../spec/fields.ts'
import { readCluster } from './init/read-cluster.ts'

/** `firstPlanMs` is by the clock of this computer. */
export function beginReplacement(kubernetes: unknown, call: Replacement): Promise<Replaced> {
  return readCluster(kubernetesField.parse(kubernetes), async ({ cluster, records }, signal) => {
    const firstPlanMs = call.firstPlanMs && call.firstPlanMs + (await cluster.secondsAhead(signal)) * 1000
    const [nodes, modules] = await Promise.all([cluster.nodes(signal), records.terraform.read(signal)])
    const replaced = replacedBy({ ...call, firstPlanMs }, nodes, modules.value)
    const before = modules.value[call.module]
    if (replaced.isTried)
      await store(records, call, { ...before, tried: union(before?.tried ?? [], [call.to]) }, signal)
    return replaced
  })
}

export function endReplacement(kubernetes: unknown, call: Replacement): Promise<void> {
  const access = kubernetesField.parse(kubernetes)
  return readCluster(access, ({ records }, signal) => store(records, call, { settled: call.to }, signal))
}

/** The modules of one apply write at the same time. The deadline ends the retries. */
async function store(records: Records, call: Replacement, pools: PoolsOfModule, signal: Deadline): Promise<void> {
  const { value, version } = await records.terraform.read(signal)
  await records.terraform.write({ ...value, [call.module]: pools }, version, signal).catch((error) => {
    if (portErrorKind(error) !== 'conflict') throw error
    return store(records, call, pools, signal)
  })
}

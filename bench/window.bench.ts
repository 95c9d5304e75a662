import { BenchBed } from './bed.js'
import { figure } from './figure.js'
import { replaceAll } from './scale-set.js'
import { idealSeconds, idealSecondsInTurns, nodeSeconds } from './schedule.js'
import { runSharedBudget } from './shared-budget.js'
import { nodeCount, sized } from './size.js'

// Restarts 200 nodes with different boot times, at most ten at a time. Compares the duration with a perfect rollout:
// when one node is ready, the next node restarts immediately.
const WORKERS = nodeCount({ full: 200, tiny: 6 })
const SLOTS = sized({ full: 10, tiny: 3 })
const ZONES = 3
const DELAYS = { stopMs: 200, changeMs: 0, startMs: 200, bootMs: 0 }
const SWITCH_SECONDS = (DELAYS.stopMs + DELAYS.startMs) / 1000
const MEDIAN_BOOT_SECONDS = sized({ full: 6, tiny: 0.1 })
const SIGMA = 0.5
const SEED = 1

const bed = await BenchBed.open('embedded')
const cluster = await bed.startCluster({ workers: WORKERS, delays: DELAYS })
const boots = nodeSeconds(WORKERS, MEDIAN_BOOT_SECONDS, SIGMA, SEED)
for (const [index, seconds] of boots.entries())
  cluster.kubelets.script(`w-${index + 1}`, { notReadyMs: seconds * 1000 })

const seconds = await resizeAll('medium')
const times = boots.map((boot) => boot + SWITCH_SECONDS)
const ideal = idealSeconds(times, SLOTS)
let batches = 0
for (let i = 0; i < WORKERS; i += SLOTS) batches += Math.max(...times.slice(i, i + SLOTS))
figure('window', 'wall', seconds, 's')
figure('window', 'ideal', ideal, 's')
figure('window', 'wall_over_ideal', seconds / ideal, 'ratio')
// For comparison, also print the result for fixed batches. A fixed batch starts only when all nodes of the previous
// batch are ready.
figure('window', 'wall_over_ideal_batches', batches / ideal, 'ratio')

// The same nodes in three zones. A rollout changes one zone at a time, so slots stay empty at the end of each zone.
for (const [index, { name }] of cluster.machines.entries()) {
  const labels = { 'topology.kubernetes.io/zone': `zone-${index % ZONES}` }
  await bed.kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels } })
}
const inZones = await resizeAll('large')
figure('window', 'three_zones_wall', inZones, 's')
figure('window', 'three_zones_over_one_zone', inZones / seconds, 'ratio')

await cluster.close({ deleteNodes: true })

// Replace the instances of a scale set, at most ten at a time. Each slot creates an instance, waits until its node is
// Ready, and deletes an old instance.
const REPLACED = Math.ceil(WORKERS / 2)
const delays = { createMs: 200, deleteMs: 200 }
const bootSeconds = boots.slice(0, REPLACED)
const replacing = await replaceAll(bed, { workers: REPLACED, surge: SLOTS, delays, bootSeconds }, 'window-replace')
const shortest = idealSeconds(
  bootSeconds.map((boot) => boot + SWITCH_SECONDS),
  SLOTS,
)
figure('window', 'replace_wall', replacing, 's')
figure('window', 'replace_ideal', shortest, 's')
figure('window', 'replace_wall_over_ideal', replacing / shortest, 'ratio')

// Each node has one pod of the same Deployment, and its budget allows one eviction at a time. So the drains must take
// turns, but the spares need not.
const SHARING = Math.min(REPLACED, 30)
const POD_SECONDS = MEDIAN_BOOT_SECONDS / 2
const budget = runSharedBudget(bed.kube.api, SHARING, POD_SECONDS)
const inTurns = await replaceAll(
  bed,
  { workers: SHARING, surge: SLOTS, delays, bootSeconds, whenReady: budget.deploy },
  'window-shared-budget',
).finally(budget.stop)
const idealInTurns = idealSecondsInTurns(
  boots.slice(0, SHARING).map((boot) => boot + delays.createMs / 1000),
  SLOTS,
  { podSeconds: POD_SECONDS, deleteSeconds: delays.deleteMs / 1000 },
)
figure('window', 'shared_budget_wall', inTurns, 's')
figure('window', 'shared_budget_ideal', idealInTurns, 's')
figure('window', 'shared_budget_wall_over_ideal', inTurns / idealInTurns, 'ratio')
await bed.close()

async function resizeAll(offering: string): Promise<number> {
  const spec = await bed.spec(cluster, { pools: { worker: { offering, maxUnavailable: SLOTS } } })
  const rolled = await bed.roll(spec, `window-${offering}`)
  const { count } = rolled.result.done
  if (count !== WORKERS) throw new Error(`${count} of ${WORKERS} nodes were rolled`)
  return rolled.seconds
}

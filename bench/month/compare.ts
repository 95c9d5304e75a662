import { changedDefaults } from '../changed-defaults.ts'
import { figure } from '../figure.ts'
import type { Cluster } from './cluster.ts'
import type { Options } from './options.ts'
import { type Outcome, type Round, roundPlayer } from './round.ts'
import { rowsFor } from './rows.ts'

export async function compareTools(cluster: Cluster, options: Options): Promise<void> {
  const { nodes, apps } = cluster
  figure('month', `workloads_${nodes.length}`, apps.length, 'workloads')
  figure('month', `single_replicas_${nodes.length}`, apps.filter(({ replicas }) => replicas === 1).length, 'workloads')
  const rows = rowsFor(cluster, options.maxUnavailable)
  const player = roundPlayer()
  for (const name of options.rows) {
    const { changedSettings, ...row } = rows[name]
    const isNoderoll = row.tool.kind === 'noderoll'
    const label = isNoderoll ? name : `model_${name}`
    changedDefaults(label, changedSettings)
    for (const change of ['good', 'bad', 'late'] as const) {
      const round: Round = { ...row, change }
      const outcome = await player.play(round)
      printOutcome(label, round, outcome)
      if (!isNoderoll || isRight(round, outcome)) continue
      console.error(`noderoll has handled the ${change} change wrongly: ${JSON.stringify(outcome)}`)
      process.exitCode = 1
    }
  }
  await player.close()
}

function isRight({ change, cluster }: Round, { end, stops, singlesDown, replicatedBelowLimit }: Outcome): boolean {
  if (change !== 'good') return end.kind === 'stopped'
  return end.kind === 'done' && stops.length === cluster.nodes.length && singlesDown + replicatedBelowLimit === 0
}

function printOutcome(label: string, { change, cluster: { nodes } }: Round, outcome: Outcome): void {
  const { end, singlesDown, replicatedDown, replicatedBelowLimit } = outcome
  const print = (metric: string, value: number, unit: string): void =>
    figure('month', `${label}_${change}_${metric}_${nodes.length}`, value, unit)
  print('minutes', outcome.seconds / 60, 'minutes')
  print('workloads_down', singlesDown + replicatedDown, 'workloads')
  print('workloads_below_limit', singlesDown + replicatedBelowLimit, 'workloads')
  print('single_replicas_down', singlesDown, 'workloads')
  print('replicated_down', replicatedDown, 'workloads')
  print('replicated_below_limit', replicatedBelowLimit, 'workloads')
  if (change === 'good') print('mean_outage_seconds', outcome.meanOutageSeconds, 's')
  print('machines_reached', outcome.stops.length, 'machines')
  print(`ends_${end.kind}`, 1, 'rollouts')
  if (end.kind !== 'done') console.error(`${label}, ${change} change, ${nodes.length} nodes: ${end.kind}: ${end.why}`)
}

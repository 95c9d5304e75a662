import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { installClient, type Seen, startWriting } from '../../test/support/cluster/database-client.ts'
import { MEMORY_MIB } from '../../test/support/cluster/host-cloud.ts'
import { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { figure } from '../figure.ts'
import { brokenInstances, deployDatabases, describeDatabases } from './deploy.ts'
import { DATABASES, RESIZED } from './scenario.ts'

/** After a tool has ended, the instances have this time to return. */
const RECOVERY_MS = 90_000

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)

/** Runs the work of a tool, while the clock runs and the clients write. */
export type Measure = (work: () => Promise<void>) => Promise<void>

/** Lets a tool resize a new cluster while the clients write, and prints the figures. */
export async function measureResize(
  prefix: string,
  resize: (cluster: RealCluster, measure: Measure) => Promise<void>,
): Promise<{ lost: number; broken: readonly string[] }> {
  const startedAt = performance.now()
  const cluster = await RealCluster.start(UPGRADE)
  try {
    await installClient(cluster)
    await deployDatabases(cluster)
    let stops: (() => Promise<Seen>)[] = []
    let seconds = 0
    await resize(cluster, async (work) => {
      stops = await Promise.all(DATABASES.map((database) => startWriting(cluster, database)))
      const workStartedAt = performance.now()
      await work()
      seconds = (performance.now() - workStartedAt) / 1000
    })
    const resized = (await cluster.memoryMiB()).filter((size) => size === MEMORY_MIB.large).length
    if (resized !== RESIZED.length)
      throw new Error(`${resized} nodes report the new size, instead of ${RESIZED.length}`)
    const broken = await brokenInstances(cluster, RECOVERY_MS)
    const seen = await Promise.all(stops.map((stop) => stop()))

    for (const one of seen) printFigures((metric) => `${prefix}${metric}_${one.database.name}`, [one])
    printFigures((metric) => prefix + metric, seen)
    figure('databases', `${prefix}broken_instances`, broken.length, 'instances')
    figure('databases', `${prefix}duration`, seconds, 's')
    figure('databases', `${prefix}duration_with_setup`, (performance.now() - startedAt) / 1000, 's')
    return { lost: sum(seen.map(({ lost }) => lost)), broken }
  } catch (error) {
    console.error(await describeDatabases(cluster))
    throw error
  } finally {
    await cluster.close()
  }
}

function printFigures(nameOf: (metric: string) => string, seen: readonly Seen[]): void {
  const print = (metric: string, value: number, unit: string): void => figure('databases', nameOf(metric), value, unit)
  print('acknowledged_writes', sum(seen.map(({ acknowledged }) => acknowledged)), 'writes')
  print('lost_writes', sum(seen.map(({ lost }) => lost)), 'writes')
  print('seconds_without_writes', Math.max(...seen.map(({ outagesInSeconds }) => sum(outagesInSeconds))), 's')
  const ofPostgres = seen.filter(({ database }) => database.kind === 'postgres').map(({ failovers }) => failovers)
  if (ofPostgres.length > 0) print('failovers', Math.max(...ofPostgres), 'failovers')
}

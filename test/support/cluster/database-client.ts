import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureDatabaseImage } from '../../../scripts/programs/database-image.mjs'
import { waitUntil } from '../wait.ts'
import { type Cluster, PATIENTLY } from './cluster.ts'
import { lostWrites, outagesInSeconds, type Write } from './writes.ts'

const ROOT = '/srv/client'

interface Database {
  /** The name of its Service. */
  readonly name: string
  readonly kind: 'postgres' | 'etcd'
}

export interface Seen {
  readonly database: Database
  readonly acknowledged: number
  readonly lost: number
  readonly outagesInSeconds: readonly number[]
  readonly failovers: number
}

/** The client's host runs no containers, so it gets the files of the image. */
export async function installClient({ client }: Cluster): Promise<void> {
  await client.write(`${ROOT}/layer.tar`, await readFile(join(await ensureDatabaseImage(), 'layer.tar')))
  await client.write(`${ROOT}/client.py`, await readFile(new URL('database-client.py', import.meta.url)))
  await client.run(`cd ${ROOT} && tar -xf layer.tar && rm layer.tar`)
}

/** Writes through the Service of a database. The returned function ends that, and reads everything back. */
export async function startWriting(cluster: Cluster, database: Database): Promise<() => Promise<Seen>> {
  const { client, api } = cluster
  const { name, kind } = database
  const address = cluster.addressOf(await api.ok('GET', `/api/v1/namespaces/default/services/${name}`))
  const command = (verb: string): string => `chroot ${ROOT} /usr/bin/python3 /client.py ${verb} ${kind} ${address}`
  const read = async (): Promise<number[]> =>
    JSON.parse(await waitUntil(() => client.run(command('read')), { for: `the content of ${name}`, ...PATIENTLY }))
  const [unit, output] = [`write-${name}`, `/tmp/${name}.jsonl`]

  // kube-proxy may not know the Service yet.
  await read()
  await client.run(`systemd-run --unit=${unit} -p StandardOutput=truncate:${output} ${command('write')}`)
  await waitUntil(() => client.run(`test -s ${output}`), { for: `the first write to ${name}` })
  return async () => {
    // This command fails if the client has ended early.
    await client.run(`systemctl is-active ${unit} && systemctl stop ${unit}`)
    const writes: (Write & { primary: string | null })[] = (await client.run(`cat ${output}`))
      .split('\n')
      .map((line) => JSON.parse(line))
    const primaries = writes.flatMap(({ primary }) => primary ?? [])
    return {
      database,
      acknowledged: writes.filter(({ isAcknowledged }) => isAcknowledged).length,
      lost: lostWrites(writes, await read()).length,
      outagesInSeconds: outagesInSeconds(writes),
      failovers: primaries.slice(1).filter((primary, index) => primary !== primaries[index]).length,
    }
  }
}

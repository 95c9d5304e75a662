import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Connection } from '@temporalio/client'
import { msToTs } from '@temporalio/common'
import { run } from '../../../scripts/cache.mjs'
import { ensurePostgresql, ensureTemporalServer } from '../../../scripts/programs/temporal-server.mjs'
import { freePort } from '../run/ports.ts'
import type { ManagedProcess, ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { configureServer } from './server-config.ts'

export interface KeyPair {
  readonly certFile: string
  readonly keyFile: string
  /** Each pair has its own authority, so that the server can stop trusting one of them. */
  readonly caFile: string
}

export interface ProductionTemporal {
  readonly address: string
  readonly caFile: string
  readonly database: ManagedProcess
  /** A connection with the server's own certificate. The caller must close it. */
  readonly connection: Connection
  /** Starts the server again. It then accepts only these clients. */
  restartFor(clients: readonly KeyPair[]): Promise<void>
}

const DATABASES = ['temporal', 'visibility']

export async function issueKeyPair(folder: string, name: string): Promise<KeyPair> {
  const file = (end: string): string => join(folder, `${name}.${end}`)
  const request = ['req', '-x509', '-nodes', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-days', '1']
  await run('openssl', [...request, '-subj', `/CN=${name}-ca`, '-keyout', file('ca.key'), '-out', file('ca')])
  await run('openssl', [
    ...[...request, '-subj', `/CN=${name}`, '-keyout', file('key'), '-out', file('crt')],
    ...['-CA', file('ca'), '-CAkey', file('ca.key')],
    ...['-addext', 'basicConstraints=CA:FALSE', '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'],
  ])
  return { certFile: file('crt'), keyFile: file('key'), caFile: file('ca') }
}

/** Starts Temporal's production server on PostgreSQL, with mutual TLS and the namespace `default`. */
export async function startProductionTemporal(
  processes: ProcessGroup,
  clients: readonly KeyPair[],
): Promise<ProductionTemporal> {
  const { folder } = processes
  const [port, databasePort] = [await freePort(), await freePort()]
  const address = `127.0.0.1:${port}`
  const database = await startDatabase(processes, databasePort)
  const own = await issueKeyPair(folder, 'server')
  const trusted = join(folder, 'clients.ca')
  const trust = async (pairs: readonly KeyPair[]): Promise<void> =>
    writeFile(trusted, await Promise.all([own, ...pairs].map(({ caFile }) => readFile(caFile))))
  await trust(clients)
  const clientCertPair = { crt: await readFile(own.certFile), key: await readFile(own.keyFile) }
  const tls = { clientCertPair, serverRootCACertificate: await readFile(own.caFile), serverNameOverride: 'localhost' }
  const connection = Connection.lazy({ address, tls })
  const { workflowService } = connection
  const server = await processes.start({
    name: 'temporal',
    program: (await ensureTemporalServer()).server,
    args: await configureServer(folder, {
      port,
      persistence: persistenceAt(databasePort),
      tls: mutualTls(own, trusted),
    }),
    ready: async () => void (await waitUntil(() => workflowService.getSystemInfo({}), { for: 'Temporal' })),
  })
  await workflowService.registerNamespace({ namespace: 'default', workflowExecutionRetentionPeriod: msToTs('3 days') })
  const queue = { namespace: 'default', taskQueue: { name: 'noderoll' } }
  await waitUntil(() => workflowService.describeTaskQueue(queue), { for: 'the namespace' })
  return {
    address,
    caFile: own.caFile,
    database,
    connection,
    restartFor: (pairs) => trust(pairs).then(() => server.restart()),
  }
}

async function startDatabase(processes: ProcessGroup, port: number): Promise<ManagedProcess> {
  const [bin, { sqlTool, schemas }] = await Promise.all([ensurePostgresql(), ensureTemporalServer()])
  const data = join(processes.folder, 'postgresql')
  // PostgreSQL needs a user other than root.
  const [program, ...asUser] =
    process.getuid?.() === 0 ? (['unshare', '--map-user=65534'] as const) : (['env'] as const)
  await run(program, [
    ...asUser,
    join(bin, 'initdb'),
    '--pgdata',
    data,
    '--username',
    'temporal',
    '--locale=C',
    '--encoding=UTF8',
    '--no-sync',
  ])
  const where = ['-h', '127.0.0.1', '-p', `${port}`]
  const database = await processes.start({
    name: 'postgresql',
    program,
    args: [...asUser, join(bin, 'postgres'), '-D', data, '-k', '', ...where],
    ready: async () => void (await waitUntil(() => run(join(bin, 'pg_isready'), where), { for: 'PostgreSQL' })),
  })
  for (const name of DATABASES) {
    const login = [
      '--plugin',
      'postgres12',
      '--endpoint',
      '127.0.0.1',
      '--port',
      `${port}`,
      '--user',
      'temporal',
      '--database',
      name,
    ]
    await run(sqlTool, [...login, 'create-database'])
    await run(sqlTool, [...login, 'setup-schema', '--version', '0.0'])
    await run(sqlTool, [...login, 'update-schema', '--schema-dir', join(schemas, name, 'versioned')])
  }
  return database
}

function persistenceAt(databasePort: number): object {
  const sql = {
    pluginName: 'postgres12',
    connectAddr: `127.0.0.1:${databasePort}`,
    connectProtocol: 'tcp',
    user: 'temporal',
    maxConns: 10,
  }
  const datastores = Object.fromEntries(DATABASES.map((name) => [name, { sql: { ...sql, databaseName: name } }]))
  return { defaultStore: 'temporal', visibilityStore: 'visibility', numHistoryShards: 4, datastores }
}

function mutualTls(own: KeyPair, trusted: string): object {
  const mutual = {
    server: { certFile: own.certFile, keyFile: own.keyFile, requireClientAuth: true, clientCaFiles: [trusted] },
    client: { serverName: 'localhost', rootCaFiles: [own.caFile] },
  }
  return { internode: mutual, frontend: mutual }
}

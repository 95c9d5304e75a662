import { Connection } from '@temporalio/client'
import { msToTs } from '@temporalio/common'
import { ensureTemporalCli } from '../../../scripts/programs/temporal-cli.mjs'
import { ensureSkippingServer } from '../../../scripts/programs/temporal-server.mjs'
import { freePort } from '../run/ports.ts'
import { waitUntil } from '../wait.ts'
import { configureServer } from './server-config.ts'
import { PRECISE_TIMERS, type TemporalServer, withFreePorts } from './temporal.ts'

const IN_MEMORY = {
  pluginName: 'sqlite',
  databaseName: 'default',
  connectAddr: 'localhost',
  connectProtocol: 'tcp',
  connectAttributes: { mode: 'memory', cache: 'private' },
  maxConns: 1,
  maxIdleConns: 1,
}
const DYNAMIC_CONFIG = {
  ...PRECISE_TIMERS,
  'frontend.WorkflowTimeSkippingEnabled': true,
  'system.namespaceCacheRefreshInterval': '1s',
  // The dev server sets these two by itself.
  'system.forceSearchAttributesCacheRefreshOnRead': true,
  'frontend.namespaceRPS.visibility': 100,
}

/** Starts Temporal's own server in a version that can skip time. It has no Web UI. */
export async function startSkippingTemporal(
  namespaces: readonly string[],
  settings: object = {},
): Promise<TemporalServer> {
  const [cli, program] = await Promise.all([ensureTemporalCli(), ensureSkippingServer()])
  return withFreePorts(async (processes) => {
    const port = await freePort()
    const address = `127.0.0.1:${port}`
    const datastores = { memory: { sql: IN_MEMORY } }
    const persistence = { defaultStore: 'memory', visibilityStore: 'memory', numHistoryShards: 1, datastores }
    const server = await processes.start({
      name: 'temporal',
      program,
      args: await configureServer(processes.folder, {
        port,
        persistence,
        dynamicConfig: { ...DYNAMIC_CONFIG, ...settings },
      }),
      ready: () => addNamespaces(address, ['default', ...namespaces]),
    })
    const stop = ({ keepLogs = false } = {}) => processes.stop({ keepFolder: keepLogs })
    return { address, uiUrl: undefined, cli, process: server, stop }
  })
}

async function addNamespaces(address: string, namespaces: readonly string[]): Promise<void> {
  const connection = Connection.lazy({ address })
  const { workflowService } = connection
  try {
    await waitUntil(() => workflowService.getSystemInfo({}), { for: `a Temporal server on ${address}` })
    for (const namespace of namespaces)
      await workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod: msToTs('1 day') })
    for (const namespace of namespaces) {
      const queue = { namespace, taskQueue: { name: 'noderoll' } }
      await waitUntil(() => workflowService.describeTaskQueue(queue), { for: `the namespace ${namespace}` })
    }
  } finally {
    await connection.close()
  }
}

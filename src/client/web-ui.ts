import { progressTab } from '../core/monitoring/progress-tab.ts'
import type { ConnectionSettings } from './connection-settings.ts'
import { whyUnreachable } from './why-unreachable.ts'

/** Returns the address at which Temporal's Web UI shows the progress of a rollout, or null if it is unknown. */
export async function webUiPage(
  settings: ConnectionSettings,
  workflowId: string,
  runId: string | null,
): Promise<string | null> {
  const address = settings.uiAddress?.value ?? (await devServerUi(settings.address.value))
  return address === null ? null : progressTab(workflowPage(address, settings.namespace.value, workflowId), runId)
}

export function workflowPage(uiAddress: string, namespace: string, workflowId: string): string {
  const base = uiAddress.replace(/\/+$/, '')
  return `${base}/namespaces/${encodeURIComponent(namespace)}/workflows/${encodeURIComponent(workflowId)}`
}

/** The Web UI of Temporal's dev server uses the port number of the server plus 1000. */
async function devServerUi(address: string): Promise<string | null> {
  const [, host, port = '7233'] = /^(127\.[\d.]+|localhost|\[::1\])(?::(\d+))?$/.exec(address) ?? []
  const uiPort = Number(port) + 1_000
  if (host === undefined || uiPort > 65_535) return null
  const ui = `${host}:${uiPort}`
  return (await whyUnreachable(ui)) === null ? `http://${ui}` : null
}

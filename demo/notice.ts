import type { Client } from '@temporalio/client'
import { SimulatedScheduledEvents } from '../simulation/arm/scheduled-events.ts'
import { KubeApi, type KubeObject } from '../simulation/kube-api.ts'
import type { NoticeResult } from '../src/api/notices.ts'
import { EXIT } from '../src/cli/output/exit-codes.ts'
import { workflowPage } from '../src/client/web-ui.ts'
import { Agents } from '../test/support/notices/agents.ts'
import { waitUntil } from '../test/support/wait.ts'
import type { Stage } from './stage.ts'

/** Deletes an instance as an autoscaler would, and shows that noderoll drains its node first. Returns the exit code. */
export async function showNotice({ worlds, client, temporal, cleanup, say }: Stage): Promise<number> {
  const [{ arm, kubernetes }] = worlds
  if (arm === undefined) throw new Error('--notice goes with --provider azure-vmss')
  const events = await SimulatedScheduledEvents.start(arm)
  const agents = new Agents(events, kubernetes)
  const api = new KubeApi(kubernetes)
  cleanup.add(async () => {
    await agents.stop()
    await events.close()
    api.close()
  })
  for (const { name } of arm.scaleSets.instances('w')) await agents.start(name)
  const node = events.nodeOf('w_1')
  const sayPods = async (): Promise<string> => {
    const pods = await api.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D${node}`)
    return [`Pods on ${node}:`, ...pods.map(sayPod)].join('\n  ')
  }
  events.beforeApproval = async () =>
    say('The node is drained, so its agent approves the deletion', await sayPods(), '')
  say('An agent runs on each instance', await sayPods(), '')

  arm.scaleSets.deleteInstances('w', [1])
  say(`Another client deletes the instance of ${node}. Azure waits up to 15 minutes`)
  const workflowId = await waitUntil(() => noticeWorkflow(client), { for: 'the workflow of the notice' })
  const webUi = workflowPage(`${temporal.uiUrl}`, temporal.namespace, workflowId)
  say("noderoll drains the node. Follow it in Temporal's Web UI:", webUi, '')
  const result: NoticeResult = await client.workflow.getHandle(workflowId).result()
  say(`Azure has deleted the instance. The result of the workflow: ${JSON.stringify(result)}`)
  return result.drain === 'drained' ? EXIT.done : EXIT.failed
}

function sayPod({ metadata: { namespace, name, labels } }: KubeObject): string {
  return `${namespace}/${name}${labels?.app === 'log-agent' ? ' (DaemonSet)' : ''}`
}

async function noticeWorkflow(client: Client): Promise<string | null> {
  for await (const { workflowId } of client.workflow.list({ query: 'WorkflowType = "nodeNotice"' })) return workflowId
  return null
}

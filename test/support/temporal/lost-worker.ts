import { type Client, isGrpcServiceError } from '@temporalio/client'
import { waitUntil } from '../wait.ts'

/** The state of an activity that is waiting for a worker. */
const SCHEDULED = 1
/** Temporal's error code for a workflow or an activity that has ended. */
const NOT_FOUND = 5
const SOON = { nanos: 1_000_000 }

/**
 * Makes Temporal stop waiting for the killed worker with this identity, so that the next worker can continue. Without
 * this, Temporal would wait for about 10 s.
 */
export async function noticeLostWorker(client: Client, workflowId: string, identity: string): Promise<void> {
  const { workflowService: service, options } = client
  const target = { namespace: options.namespace, execution: { workflowId } }
  const handle = client.workflow.getHandle(workflowId)
  if ((await handle.describe()).status.name !== 'RUNNING') return
  const lostActivities = async () => {
    const pending = (await handle.describe()).raw.pendingActivities ?? []
    return pending.filter((one) => one.state !== SCHEDULED && `${one.lastWorkerIdentity} `.startsWith(`${identity} `))
  }
  const ids = (await lostActivities()).map(({ activityId }) => activityId ?? '')
  for (const id of ids) {
    const change = { updateMask: { paths: ['heartbeat_timeout'] }, activityOptions: { heartbeatTimeout: SOON } }
    await service.updateActivityOptions({ ...target, id, ...change })
  }
  await waitUntil(async () => (await lostActivities()).length === 0, { for: 'the heartbeat timeout', everyMs: 20 })
  // Ignore activities that have already ended. For example, the heartbeat timeout ends cancelled activities.
  for (const id of ids) await unlessEnded(service.resetActivity({ ...target, id, restoreOriginalOptions: true }))
  await unlessEnded(service.resetStickyTaskQueue(target))
}

async function unlessEnded(call: Promise<unknown>): Promise<void> {
  await call.catch((error: unknown) => {
    if (!isGrpcServiceError(error) || Number(error.code) !== NOT_FOUND) throw error
  })
}

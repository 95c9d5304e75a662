import type { RolloutHandle } from '../../client/rollout-handle.ts'
import type { Session } from './connected.ts'

/** Lets the output suit the job of this rollout. */
export async function shown({ client, output }: Session, rollout: RolloutHandle): Promise<RolloutHandle> {
  if (!output.knownSpec.hasOnlyKubeconfig) return rollout
  const { callTemporal } = await import('../../client/temporal-error.ts')
  const { cluster, workflowId, runId } = rollout
  const describe = () => client.workflow.getHandle(workflowId, runId ?? undefined).describe()
  output.knownSpec.useStart((await callTemporal({ what: `rollout of ${cluster}`, workflowId }, describe)).memo)
  return rollout
}

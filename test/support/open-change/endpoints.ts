import { onTestFinished } from 'vitest'
import { type Answer, type Call, type Receiver, startReceiver } from '../endpoints/receiver.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'

export const NO_ERRORS = { name: 'errors', endpoint: 'metrics', query: 'errors', max: 0 }

/** Returns Prometheus' response for a query with this value. */
export function reading(value: number): Answer {
  return { status: 200, body: { status: 'success', data: { resultType: 'scalar', result: [0, String(value)] } } }
}

/** Starts a worker that knows the endpoints `hook` and `metrics`. Call it after the cluster has started. */
export async function startWorkerWithEndpoints(bed: RolloutBed, answer: (call: Call) => Answer): Promise<Receiver> {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  receiver.answer = answer
  await bed.stopWorker()
  bed.access = { ...bed.access, namedEndpoints: { hook: receiver.webhook, metrics: receiver.prometheus } }
  await bed.startWorker()
  return receiver
}

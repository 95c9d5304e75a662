import { statfsSync } from 'node:fs'
import { NoderollError } from '../client/noderoll-error.ts'
import type { KubernetesAccess } from '../core/model/spec.ts'
import { sayNames } from '../core/text/lists.ts'
import { hasCode } from './processes.ts'

/** With less room, the database of the local server cannot grow. */
const LEAST_BYTES = 2 ** 20

export class FullDisk extends NoderollError {
  constructor(folder: string, cause: unknown, state = '') {
    const fix = 'Make room there, then repeat the command'
    super('unreachable', `could not save noderoll's state: the disk of ${folder} is full. ${state}${fix}`, { cause })
  }
}

export function isOfFullDisk(error: unknown): boolean {
  return (
    error instanceof Error &&
    (error instanceof FullDisk || hasCode(error, 'ENOSPC', 'EDQUOT') || isOfFullDisk(error.cause))
  )
}

/** On a full disk, the local server only falls silent, or does not start. */
export function hasFilledItsDisk(folder: string, error: unknown): boolean {
  if (!(error instanceof NoderollError) || error.type !== null) return false
  if (error.kind !== 'unreachable' && error.kind !== 'serverError') return false
  const { bavail, bsize } = statfsSync(folder)
  return bavail * bsize < LEAST_BYTES
}

/** Temporal cannot tell how far the rollout has come, so this asks the cluster. */
export async function sayCordoned(access: KubernetesAccess): Promise<string> {
  const { readCluster } = await import('./init/read-cluster.ts')
  const nodes = await readCluster(access, ({ cluster }, signal) => cluster.nodes(signal)).catch(() => null)
  if (nodes === null) return 'The cluster does not respond, so a node can still be out of service. '
  const cordoned = nodes.filter(({ unschedulable }) => unschedulable)
  const names = cordoned.map(({ name, ready }) => (ready === 'ready' ? name : `${name} (not Ready)`))
  return names.length === 0 ? 'No node is cordoned. ' : `Cordoned: ${sayNames(names)}. `
}

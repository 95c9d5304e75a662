import { createHash } from 'node:crypto'
import type { Target } from '../core/model/spec.ts'

const PREFIX = 'noderoll-run/'

/** The task queue of `noderoll run`. It depends only on the target, so the next command finds an interrupted rollout. */
export function ownQueue(target: Target): string {
  const hash = createHash('sha256').update(JSON.stringify(target, withSortedKeys)).digest('hex')
  return `${PREFIX}${target.cluster}/${hash.slice(0, 12)}`
}

export function isOwnQueue(taskQueue: string): boolean {
  return taskQueue.startsWith(PREFIX)
}

function withSortedKeys(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}

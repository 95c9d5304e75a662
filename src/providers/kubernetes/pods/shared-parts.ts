import type { PodRecord } from '../../../core/model/pods.ts'

/**
 * Makes a new record use the labels, tolerations and other objects of `neighbor` where they are equal. The pods of a
 * workload follow each other in a list, so this saves much of their memory.
 */
export function shareEqualParts(record: PodRecord, neighbor: PodRecord): void {
  for (const [field, part] of Object.entries(neighbor))
    if (typeof part === 'object' && JSON.stringify(part) === JSON.stringify(Reflect.get(record, field)))
      Reflect.set(record, field, part)
}

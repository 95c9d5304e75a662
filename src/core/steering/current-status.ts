type Fields = Readonly<Record<string, unknown>>

export type CurrentStatus =
  | { readonly kind: 'missing' | 'stale' }
  /** Of a stale condition, `status` has only the type. So it cannot decide an expression. */
  | { readonly kind: 'current'; readonly status: Fields; readonly hasStaleCondition: boolean }

/**
 * Returns the status of a Kubernetes object, if its controller has seen the latest spec. Some controllers write a
 * condition only once, so one stale condition does not make the whole status stale.
 */
export function currentStatus(object: Fields): CurrentStatus {
  const status = fieldsOf(object.status)
  if (Object.keys(status).length === 0) return { kind: 'missing' }
  const generation = Number(fieldsOf(object.metadata).generation)
  const isStale = ({ observedGeneration }: Fields): boolean => Number(observedGeneration) < generation
  const conditions = Array.isArray(status.conditions) ? status.conditions.map(fieldsOf) : []
  const stamped = [status, ...conditions].filter(({ observedGeneration }) => observedGeneration !== undefined)
  if (isStale(status) || (stamped.length > 0 && stamped.every(isStale))) return { kind: 'stale' }
  if (!conditions.some(isStale)) return { kind: 'current', status, hasStaleCondition: false }
  const shown = conditions.map((condition) => (isStale(condition) ? { type: condition.type ?? '' } : condition))
  return { kind: 'current', status: { ...status, conditions: shown }, hasStaleCondition: true }
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {}
}

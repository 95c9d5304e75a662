export type Fields = Readonly<Record<string, unknown>>

/** A spec describes the change to undo. The nodes that it names may have been replaced since. */
export const NOT_FOR_UNDO: readonly string[] = ['reboot', 'nodes', 'limit', 'removePools']
/** What a spec leaves out must stay out. */
const GROWING_LISTS: readonly string[] = ['skipNodes', 'skip']

/** Adds the second input of a workflow to its spec, as the options of a command do. So the file needs no edit. */
export function withFields(spec: unknown, fields: unknown): unknown {
  if (!areFields(spec) || !areFields(fields)) return spec
  return mergedFields(spec, fields)
}

export function mergedFields(spec: Fields, fields: Fields): Fields {
  const kept = Object.entries(spec).filter(([name]) => !(fields.undo === true && NOT_FOR_UNDO.includes(name)))
  const added = Object.entries(fields).map(([name, value]) => {
    const old = spec[name]
    if (GROWING_LISTS.includes(name)) return [name, [old ?? [], value].flat()]
    return [name, areFields(old) && areFields(value) ? mergedFields(old, value) : value]
  })
  return Object.fromEntries([...kept, ...added])
}

export function areFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

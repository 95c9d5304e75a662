/** Adds the second input of a workflow to the first, so that the file of the spec needs no edit. */
export function withFields(spec: unknown, fields: unknown): unknown {
  return typeof fields === 'object' && fields !== null ? { ...Object(spec), ...fields } : spec
}

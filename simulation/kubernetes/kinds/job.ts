import { defineResource } from '../objects/resource.ts'

/** Only stored: the simulation has no controller for Jobs. The client creates their pods. */
export const JOBS = defineResource({ group: 'batch', kind: 'Job', namespaced: true, hasStatus: true })

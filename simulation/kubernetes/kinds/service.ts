import { defineResource } from '../objects/resource.ts'

/** Only stored: the simulation has no cluster IPs, endpoints or load balancers. Tests write the status. */
export const SERVICES = defineResource({ group: '', kind: 'Service', namespaced: true, hasStatus: true })

import { BUDGETS } from '../kinds/budget.ts'
import { CONFIG_MAPS } from '../kinds/config-map.ts'
import { EVENTS } from '../kinds/event.ts'
import { JOBS } from '../kinds/job.ts'
import { LEASES } from '../kinds/lease.ts'
import { NAMESPACES } from '../kinds/namespace.ts'
import { NODES } from '../kinds/node.ts'
import { PODS } from '../kinds/pod.ts'
import { PRIORITY_CLASSES } from '../kinds/priority-class.ts'
import { CLUSTER_ROLE_BINDINGS, CLUSTER_ROLES, ROLE_BINDINGS, ROLES } from '../kinds/rbac.ts'
import { SERVICES } from '../kinds/service.ts'
import { CLAIMS, CSI_NODES, VOLUME_ATTACHMENTS, VOLUMES } from '../kinds/volume.ts'
import { DAEMON_SETS, DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS } from '../kinds/workload.ts'
import { defineResource, type Resource, type Verb } from './resource.ts'

/**
 * The allowed verbs for kinds that this simulation does not implement. Clients get empty lists and cannot create
 * objects.
 */
const EMPTY: readonly Verb[] = ['get', 'list', 'watch', 'deletecollection']

const never = (group: string, kind: string, namespaced: boolean, plural = `${kind.toLowerCase()}s`) =>
  defineResource({ group, kind, namespaced, plural, verbs: EMPTY })

/** All kinds of objects that the API server serves. */
export const RESOURCES: readonly Resource[] = [
  ...[NAMESPACES, NODES, PODS, CONFIG_MAPS, EVENTS, SERVICES],
  ...[DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS, DAEMON_SETS, JOBS],
  ...[BUDGETS, LEASES, PRIORITY_CLASSES, CLAIMS, VOLUMES, VOLUME_ATTACHMENTS, CSI_NODES],
  ...[CLUSTER_ROLES, CLUSTER_ROLE_BINDINGS, ROLES, ROLE_BINDINGS],
  never('', 'ReplicationController', true),
  never('', 'ResourceQuota', true),
  never('batch', 'CronJob', true),
  never('node.k8s.io', 'RuntimeClass', false, 'runtimeclasses'),
  never('admissionregistration.k8s.io', 'ValidatingWebhookConfiguration', false),
  never('admissionregistration.k8s.io', 'MutatingWebhookConfiguration', false),
  never('admissionregistration.k8s.io', 'ValidatingAdmissionPolicy', false, 'validatingadmissionpolicies'),
  never('admissionregistration.k8s.io', 'ValidatingAdmissionPolicyBinding', false),
]

export function findResource(group: string, version: string, plural: string): Resource | undefined {
  return RESOURCES.find((one) => one.group === group && one.version === version && one.plural === plural)
}

export function isServed(group: string, version: string): boolean {
  return RESOURCES.some((one) => one.group === group && one.version === version)
}

/** Finds a resource by the `apiVersion` and `kind` of an owner reference. */
export function resourceOfKind(apiVersion: string, kind: string): Resource | undefined {
  const words = apiVersion.split('/')
  const version = words.pop()
  const group = words.join('/')
  return RESOURCES.find((one) => one.group === group && one.version === version && one.kind === kind)
}

import { DATABASE_IMAGE } from '../../scripts/programs/database-image.mjs'
import { onlyWhere } from '../../test/support/rollout/local-volumes.ts'
import type { Database } from './scenario.ts'

/** What differs between the kinds of databases. */
export interface Server {
  /** A shell command. It gets the variables POD, POD_IP and INDEX, and its volume at /data. */
  readonly command: string
  readonly env: readonly { name: string; value: string }[]
  readonly readiness: { readonly port: number; readonly path: string }
  readonly services: readonly object[]
}

const FIELDS = {
  POD: 'metadata.name',
  POD_IP: 'status.podIP',
  INDEX: "metadata.labels['apps.kubernetes.io/pod-index']",
}
const accessModes = ['ReadWriteOnce']
const SIZE = { storage: '1Gi' }

export const folderOf = ({ name }: Database): string => `/srv/${name}`

export function service(name: string, spec: object): object {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec }
}

/** The StatefulSet begins with one instance. */
export function objectsOf(database: Database, server: Server): object[] {
  const { name, nodes, hasProbeAndBudget } = database
  const labels = { database: name }
  const selector = { matchLabels: labels }
  const spec = {
    selector,
    podManagementPolicy: database.kind === 'etcd' ? 'Parallel' : 'OrderedReady',
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes, resources: { requests: SIZE } } }],
    template: {
      metadata: { labels },
      // etcd would take the variables of its Services for settings.
      spec: { dnsPolicy: 'Default', enableServiceLinks: false, containers: [containerOf(database, server)] },
    },
  }
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: { selector, maxUnavailable: 1 },
  }
  return [
    ...nodes.map((node, index) => localVolume(`data-${name}-${index}`, node, folderOf(database))),
    ...server.services,
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec },
    ...(hasProbeAndBudget ? [budget] : []),
  ]
}

function containerOf({ kind, lateSeconds, hasProbeAndBudget }: Database, { command, env, readiness }: Server): object {
  const fields = Object.entries(FIELDS).map(([name, fieldPath]) => ({ name, valueFrom: { fieldRef: { fieldPath } } }))
  return {
    name: kind,
    image: DATABASE_IMAGE,
    imagePullPolicy: 'Never',
    command: ['sh', '-c', `sleep ${lateSeconds} && exec ${command}`],
    env: [...fields, ...env],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    // A tool waits for these probes. With a longer period, that wait would also protect a database without a probe.
    ...(hasProbeAndBudget && { readinessProbe: { httpGet: readiness, periodSeconds: 2, timeoutSeconds: 5 } }),
  }
}

function localVolume(name: string, node: string, path: string): object {
  const place = { local: { path }, ...onlyWhere('kubernetes.io/hostname', node) }
  const spec = { accessModes, capacity: SIZE, claimRef: { namespace: 'default', name }, ...place }
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec }
}

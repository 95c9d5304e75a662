import { z } from 'zod'
import type { AttachmentRecord } from '../../core/drain/volumes.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { Cluster } from '../../ports/cluster.ts'
import { isAllowed } from './client/access-review.ts'
import type { KubernetesApi } from './client/api.ts'
import { objectPath } from './client/call.ts'
import { Mirror } from './client/mirror.ts'
import { find, get, list, METADATA } from './client/objects.ts'
import { Watch } from './client/watch.ts'
import { controlPlanePods, etcdReady, readyzAt, recentControlPlanePods, serverVersion } from './control-plane.ts'
import { jobOwners, retriesOfJob } from './jobs.ts'
import { externalServices } from './load-balancers.ts'
import { NodeCache } from './nodes/node-cache.ts'
import { nodeEventCall } from './nodes/node-event.ts'
import { listBudgets } from './pods/budgets.ts'
import { deletedClaims } from './pods/deleted-claims.ts'
import { deletePod, evict } from './pods/eviction.ts'
import { PodCache } from './pods/pod-cache.ts'
import { podMoves } from './pods/pod-moves.ts'
import { readPod, type WirePod } from './pods/pod-record.ts'
import { admittedPod, trySuccessor } from './pods/try-successor.ts'
import { CLAIM, readAttachment } from './pods/volume-record.ts'
import { withRecentReads } from './recent-workloads.ts'
import { serviceNames } from './service-names.ts'
import { NO_TEST_PODS } from './test-pod/manifest.ts'
import { kubernetesTestPods } from './test-pod/test-pods.ts'
import { listVolumes } from './volumes.ts'
import { kubernetesWorkloads } from './workloads.ts'

const ANY = z.object({ metadata: METADATA })
const NODE_LEASE = z.object({ spec: z.object({ renewTime: z.string().nullish() }).nullish() })
const IDENTIFIED = z.object({ metadata: METADATA.extend({ uid: z.string().min(1) }) })

/** A drain lists the pods again at this interval, in case its watch has missed a change. */
const LIST_PODS_EVERY_SECONDS = 20

export interface KubernetesCluster extends Cluster {
  /** Stops the background watches of the nodes and the pods. The next call that needs one starts it again. */
  close(): void
}

export function kubernetesCluster(api: KubernetesApi): KubernetesCluster {
  const nodes = new NodeCache(api)
  const pods = new PodCache(api)
  const recentStaticPods = recentControlPlanePods(api, nodes)
  // All drains in this process share one watch of volume attachments, because the API cannot filter them by node.
  const attachments = new Mirror<AttachmentRecord, AttachmentRecord>(api, {
    what: 'the volume attachments',
    path: '/apis/storage.k8s.io/v1/volumeattachments',
    query: {},
    read: readAttachment,
    made: (one) => one,
  })
  const workloads = kubernetesWorkloads(api, pods)
  return {
    ...workloads,
    ...withRecentReads(workloads, pods),
    testPods: kubernetesTestPods(api),
    identity: async (signal) => {
      const call = { doing: 'read the identity of the cluster', path: '/api/v1/namespaces/kube-system' }
      return (await get(api, call, IDENTIFIED, signal)).metadata.uid
    },
    isAllowed: (permission, signal) => isAllowed(api, permission, signal),
    nodes: (signal) => nodes.now(signal),
    recentNodes: (signal) => nodes.recent(signal),
    nodesSince: (resourceVersion, signal) => nodes.since(resourceVersion, signal),
    watchRecentNodes: (onChange) => nodes.onChange(onChange),
    close: () => {
      nodes.close()
      pods.close()
    },
    node: (name, signal) => nodes.one(name, signal),
    patchNode: (name, resourceVersion, change, signal) => nodes.patch(name, resourceVersion, change, signal),
    watchNode: (name, onChange) => {
      const query = { fieldSelector: `metadata.name=${name}` }
      const watched = { what: `node ${name}`, path: '/api/v1/nodes', query }
      return new Watch(api, watched, {
        // Read the resource version before the caller reads the node. Otherwise, the watch could miss changes.
        begin: async (signal) => {
          const call = { doing: `begin to watch node ${name}`, path: '/api/v1/nodes', query }
          const { resourceVersion } = await list(api, call, () => null, signal)
          if (!signal.aborted) onChange()
          return resourceVersion ?? ''
        },
        tell: onChange,
      })
    },
    leaseRenewal: async (nodeName, signal) => {
      const path = objectPath('/apis/coordination.k8s.io/v1', 'leases', 'kube-node-lease', nodeName)
      const lease = await find(api, { doing: `read the Lease of node ${nodeName}`, path }, NODE_LEASE, signal)
      return lease?.spec?.renewTime ?? null
    },

    podsOn: async (nodeName, signal) => {
      const call = { doing: `list the pods on ${nodeName}`, ...podsOn(nodeName) }
      const { items, dateMs } = await list(api, call, readPod, signal)
      return items.map((pod) => pods.recordOf(pod, dateMs ?? Date.now()))
    },
    keepPodsOn: (nodeName, onChange, beginsWithCache = false) =>
      new Mirror<WirePod, PodRecord>(api, {
        what: `the pods on ${nodeName}`,
        ...podsOn(nodeName),
        read: readPod,
        made: pods.recordOf,
        beginsEverySeconds: LIST_PODS_EVERY_SECONDS,
        beginsWithCache,
      }).open(onChange),
    daemonSetExists: async (namespace, name, signal) => {
      const path = objectPath('/apis/apps/v1', 'daemonsets', namespace, name)
      return (await find(api, { doing: `read DaemonSet ${namespace}/${name}`, path }, ANY, signal)) !== null
    },
    jobOwners: (signal) => jobOwners(api, signal),
    retriesOfJob: (namespace, name, signal) => retriesOfJob(api, namespace, name, signal),
    ...podMoves(api, pods.recordOf),
    evict: (pod, graceSeconds, signal) => evict(api, pod, graceSeconds, signal),
    tryEviction: (pod, signal) => evict(api, pod, null, signal, 'dryRun'),
    admittedPod: (pod, signal) => admittedPod(api, pod, signal),
    trySuccessor: (pod, signal) => trySuccessor(api, pod, signal),
    deletePod: (pod, tryOnly, signal) => deletePod(api, pod, tryOnly, signal),
    budgets: (namespace, signal) => listBudgets(api, namespace, signal),
    externalServices: (namespace, signal) => externalServices(api, namespace, signal),
    serviceNames: (signal) => serviceNames(api, signal),
    keepVolumeAttachments: (onChange) => attachments.open(onChange),
    volumes: (signal) => listVolumes(api, signal),
    deletedClaims: (claims, signal) => deletedClaims(api, claims, signal),
    volumeOfClaim: async (namespace, name, signal) => {
      const path = objectPath('/api/v1', 'persistentvolumeclaims', namespace, name)
      const call = { doing: `read PersistentVolumeClaim ${namespace}/${name}`, path }
      const claim = await find(api, call, CLAIM, signal)
      return claim?.spec?.volumeName || null
    },

    controlPlanePods: (signal, age) => (age ? recentStaticPods(signal) : controlPlanePods(api, nodes, signal)),
    etcdReady: (signal) => etcdReady(api, signal),
    readyzAt: (url, signal) => readyzAt(api, url, signal),
    proxyTo: (url) => api.proxyTo(url),
    serverVersion: (signal) => serverVersion(api, signal),
    secondsAhead: async (signal) => {
      const call = { doing: 'read the time of the cluster', path: '/api/v1/nodes', query: { limit: '1' } }
      const { dateMs } = await api.call(call, signal)
      return Math.ceil(((dateMs ?? Date.now()) - Date.now()) / 1000)
    },
    nodeEvent: async (node, type, reason, message) => {
      const call = nodeEventCall(node, type, reason, message)
      // Ignore a failed request: Events only inform the operator, so a missing Event must not stop a rollout.
      await api.call(call, new AbortController().signal).catch(() => undefined)
    },
  }
}

function podsOn(nodeName: string) {
  return { path: '/api/v1/pods', query: { fieldSelector: `spec.nodeName=${nodeName}`, labelSelector: NO_TEST_PODS } }
}

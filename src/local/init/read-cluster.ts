import { NoderollError } from '../../client/noderoll-error.ts'
import type { KubernetesAccess } from '../../core/model/spec.ts'
import type { Connections } from '../../ports/connections.ts'
import { type Deadline, DeadlineError, withDeadline } from '../../ports/deadline.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'
import { withSlowReads } from '../../ports/slow-reads.ts'
import { KubernetesApi } from '../../providers/kubernetes/client/api.ts'
import { withPatience } from '../../providers/kubernetes/client/patience.ts'
import { kubernetesCluster } from '../../providers/kubernetes/cluster.ts'
import { ownLogin } from '../../providers/kubernetes/kubeconfig/own-login.ts'
import { kubernetesRecords } from '../../providers/kubernetes/records/records.ts'

const READ_MS = 120_000

export type Kubernetes = Pick<Connections, 'cluster' | 'records'>

/** Reads a cluster with the user's own rights, without Temporal. */
export async function readCluster<T>(
  access: KubernetesAccess,
  read: (kubernetes: Kubernetes, signal: Deadline) => Promise<T>,
): Promise<T> {
  const api = new KubernetesApi(access)
  const kubernetes = { cluster: kubernetesCluster(api), records: kubernetesRecords(api, access.namespace) }
  try {
    return await withDeadline(READ_MS, new AbortController().signal, (signal) =>
      withSlowReads(signal, (patient) => withPatience(() => read(kubernetes, patient))),
    )
  } catch (cause) {
    if (!(cause instanceof PortError || cause instanceof DeadlineError)) throw cause
    throw new NoderollError(portErrorKind(cause) === 'refused' ? 'refused' : 'unreachable', cause.message, { cause })
  } finally {
    kubernetes.cluster.close()
    // The other clients of a command share its connections.
    if (!ownLogin()) await api.close()
  }
}

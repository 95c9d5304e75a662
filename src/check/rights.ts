import type { Resource } from '../core/check/report.ts'
import type { Cluster } from '../ports/cluster.ts'
import { unlessForbidden } from '../ports/errors.ts'

/** Notes what the user may not read. */
export class Rights {
  readonly denied = new Set<Resource>()

  /** Returns `instead` if the read is forbidden. Does not ask again, because each refusal takes seconds. */
  async read<T>(resource: Resource, read: () => Promise<T>, instead: T): Promise<T> {
    if (this.denied.has(resource)) return instead
    return unlessForbidden(read(), () => {
      this.denied.add(resource)
      return instead
    })
  }

  /** For the functions of the plan, which would take a refusal for an obstacle of the rollout. */
  guard(cluster: Cluster): Cluster {
    return {
      ...cluster,
      daemonSetExists: (...of) => this.read('daemonsets', () => cluster.daemonSetExists(...of), true),
      deploymentOf: (...of) => this.read('deployments', () => cluster.deploymentOf(...of), null),
      accessModesOf: (...of) => this.read('persistentvolumeclaims', () => cluster.accessModesOf(...of), []),
      deletedClaims: (...of) => this.read('persistentvolumeclaims', () => cluster.deletedClaims(...of), []),
      quotaRooms: (...of) => this.read('resourcequotas', () => cluster.quotaRooms(...of), []),
    }
  }
}

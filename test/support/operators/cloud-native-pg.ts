// Follows CloudNativePG 1.30.2: pkg/specs/pods.go, pkg/specs/poddisruptionbudget.go, and
// `setPrimaryOnSchedulableNode` in internal/controller/replicas.go.

import type { KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, POD_TIMES, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { type Api, budgetsIn, NODES, named, networkVolume, type Operator, podsIn } from './operator.ts'

interface Database {
  readonly name: string
  readonly namespace?: string
  /** The first node of the instances 1, 2 and so on. */
  readonly on: readonly (string | undefined)[]
  /** The number of the first primary. */
  readonly primary: number
  /** Another key than the real one gives a database whose primary noderoll does not recognize. */
  readonly roleLabel?: string | undefined
  readonly resources?: object
}

export class CloudNativePg implements Operator {
  switchovers = 0
  enablePDB = true
  readonly #database: Database
  readonly #namespace: string
  readonly #created = new Set<string>()
  #primary: string

  constructor(database: Database) {
    this.#database = database
    this.#namespace = database.namespace ?? 'default'
    this.#primary = `${database.name}-${database.primary}`
  }

  async reconcile(api: Api): Promise<void> {
    const { name, on } = this.#database
    const [nodes, all] = [await api.list(NODES), await api.list<PodObject>(podsIn(this.#namespace))]
    if (nodes.length === 0) return
    const pods = all.filter(({ metadata }) => metadata.labels?.['cnpg.io/cluster'] === name)
    for (const [at, node] of on.entries())
      if (!named(pods, `${name}-${at + 1}`)) await this.#addPod(api, `${name}-${at + 1}`, node)
    await this.#keepBudget(api, `${name}-primary`, 'primary', 1)
    await this.#keepBudget(api, name, 'replica', on.length - 2)
    const [old, next] = [this.#primary, this.#nextPrimary(pods, nodes)]
    if (next === undefined) return
    this.#primary = next.metadata.name
    this.switchovers++
    for (const pod of [old, this.#primary])
      await api.call('PATCH', `${podsIn(this.#namespace)}/${pod}`, { metadata: { labels: this.#labelsOf(pod) } })
  }

  #nextPrimary(pods: readonly PodObject[], nodes: readonly KubeObject[]): PodObject | undefined {
    const isCordoned = ({ spec }: KubeObject) => named(nodes, spec.nodeName)?.spec.unschedulable === true
    const present = pods.filter(({ metadata }) => !metadata.deletionTimestamp)
    const ready = present.filter(isReady)
    const primary = named(ready, this.#primary)
    const hasRun = named(pods, this.#primary)?.status?.containerStatuses?.[0]?.restartCount > 0
    if (primary === undefined) return hasRun ? ready[0] : undefined
    const elsewhere = ready.filter(({ spec }) => spec.nodeName !== primary.spec.nodeName)
    const hasFailedPods = present.some(({ status }) => status?.phase === 'Pending')
    const haveAllMoved = elsewhere.length === this.#database.on.length - 1
    return isCordoned(primary) && (hasFailedPods || haveAllMoved)
      ? elsewhere.find((pod) => !isCordoned(pod))
      : undefined
  }

  async #addPod(api: Api, name: string, firstNode: string | undefined): Promise<void> {
    const container = {
      name: 'postgres',
      image: 'postgres',
      resources: this.#database.resources,
      readinessProbe: { httpGet: { path: '/readyz', port: 8000 } },
      volumeMounts: [
        { name: 'data', mountPath: '/var/lib/postgresql/data' },
        { name: 'scratch-data', mountPath: '/run' },
        { name: 'scratch-data', mountPath: '/controller' },
      ],
    }
    await api.call('POST', podsIn(this.#namespace), {
      metadata: { name, ...this.#owned(), labels: this.#labelsOf(name), annotations: { [POD_TIMES.stopMs]: '0' } },
      spec: {
        nodeName: this.#created.has(name) ? undefined : firstNode,
        terminationGracePeriodSeconds: 1800,
        containers: [container],
        volumes: [
          ...(await networkVolume(api, name, 'ReadWriteOnce', this.#namespace)),
          { name: 'scratch-data', emptyDir: {} },
        ],
      },
    })
    this.#created.add(name)
  }

  async #keepBudget(api: Api, name: string, role: string, minAvailable: number): Promise<void> {
    const [exists, isWanted] = [
      named(await api.list(budgetsIn(this.#namespace)), name),
      this.enablePDB && minAvailable > 0,
    ]
    const spec = { minAvailable, selector: { matchLabels: this.#selectorOf(role) } }
    if (isWanted && !exists)
      await api.call('POST', budgetsIn(this.#namespace), { metadata: { name, ...this.#owned() }, spec })
    if (exists && !isWanted) await api.call('DELETE', `${budgetsIn(this.#namespace)}/${name}`)
  }

  #labelsOf(pod: string): object {
    const role = pod === this.#primary ? 'primary' : 'replica'
    return { app: this.#database.name, 'cnpg.io/podRole': 'instance', ...this.#selectorOf(role) }
  }

  #selectorOf(role: string): object {
    const { name, roleLabel = 'cnpg.io/instanceRole' } = this.#database
    return { 'cnpg.io/cluster': name, [roleLabel]: role }
  }

  #owned(): object {
    const { name } = this.#database
    return {
      ownerReferences: [{ apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name, uid: name, controller: true }],
    }
  }
}

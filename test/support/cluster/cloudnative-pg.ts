import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { run } from '../../../scripts/cache.mjs'
import { ensureCloudNativePg } from '../../../scripts/programs/cloudnative-pg.mjs'
import { ensureDnsmasq } from '../../../scripts/programs/cluster-programs.mjs'
import { DATABASE_UID } from '../../../scripts/programs/database-image.mjs'
import { ensureOperatorImage, OPERATOR_IMAGE } from '../../../scripts/programs/postgres-images.mjs'
import { waitUntil } from '../wait.ts'
import { type Cluster, isReady, PATIENTLY } from './cluster.ts'
import { addSharedVolume, VOLUME_SIZE } from './database-bed.ts'

const CLUSTERS = '/apis/postgresql.cnpg.io/v1/namespaces/default/clusters'
const DNSMASQ = '/srv/dnsmasq'
/** dnsmasq reads each new file in this folder. */
const DNS_NAMES = '/srv/names'

interface Instance {
  readonly name: string
  readonly node: string
  readonly role: string
  readonly isReady: boolean
}

/** Installs the manifest of the operator's release. */
export async function installOperator(cluster: Cluster): Promise<void> {
  await Promise.all([cluster.importImage(await ensureOperatorImage()), startDns(cluster)])
  const manifest = await readFile(join(await ensureCloudNativePg(), 'operator.yaml'), 'utf8')
  const withImage = manifest.replaceAll(/ghcr\.io\/cloudnative-pg\/cloudnative-pg:\S+/g, OPERATOR_IMAGE)
  const objects = parseAllDocuments(withImage).map((document) => document.toJS())
  const [manager] = objects.find(({ kind }) => kind === 'Deployment').spec.template.spec.containers
  manager.imagePullPolicy = 'Never'
  // The program is not optimized, and the computer can be busy.
  manager.resources.limits = undefined
  for (const probe of [manager.startupProbe, manager.readinessProbe, manager.livenessProbe]) probe.timeoutSeconds = 10
  await cluster.createObjects(objects)
}

/** Replicas find their primary by the name of its Service. Without a cluster DNS, pods get the resolver of their node. */
async function startDns({ client, nodes }: Cluster): Promise<void> {
  await run('cp', ['-a', await ensureDnsmasq(), join(client.root, DNSMASQ)])
  const libraries = `LD_LIBRARY_PATH=${DNSMASQ}/usr/lib/x86_64-linux-gnu`
  const options = `--no-daemon --conf-file=/dev/null --no-resolv --domain-needed --hostsdir=${DNS_NAMES}`
  await client.run(`mkdir ${DNS_NAMES} && systemd-run --setenv=${libraries} ${DNSMASQ}/usr/sbin/dnsmasq ${options}`)
  for (const node of nodes) await node.write('/etc/resolv.conf', `nameserver ${client.address}\n`)
}

/** A `Cluster` of CloudNativePG, on volumes that each node can mount. Each change waits until it is healthy. */
export class OperatedDatabase {
  readonly #cluster: Cluster
  readonly #name: string
  /** The Service of the primary. */
  readonly service: string

  constructor(cluster: Cluster, name: string) {
    this.#cluster = cluster
    this.#name = name
    this.service = `${name}-rw`
  }

  /** Creates it with one instance. */
  async create(settings: object = {}): Promise<void> {
    const { api, client } = this.#cluster
    await this.#addVolume(1)
    const spec = {
      instances: 1,
      imageName: OPERATOR_IMAGE,
      postgresUID: DATABASE_UID,
      postgresGID: DATABASE_UID,
      storage: { size: VOLUME_SIZE.storage },
      postgresql: { pg_hba: ['host postgres postgres all trust'] },
      ...settings,
    }
    const object = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata: { name: this.#name }, spec }
    await waitUntil(() => api.ok('POST', CLUSTERS, object), { for: "the operator's webhook", ...PATIENTLY })
    await this.#untilHealthy()
    const service = await api.ok('GET', `/api/v1/namespaces/default/services/${this.service}`)
    await client.run(`echo ${service.spec.clusterIP} ${this.service} >${DNS_NAMES}/${this.service}`)
  }

  async addInstance(): Promise<void> {
    const instances = (await this.instances()).length + 1
    await this.#addVolume(instances)
    await this.#cluster.api.ok('PATCH', `${CLUSTERS}/${this.#name}`, { spec: { instances } })
    await this.#untilHealthy()
  }

  /** Asks for a switchover, as `kubectl cnpg promote` does (internal/cmd/plugin/promote). */
  async promote(targetPrimary: string): Promise<void> {
    const inMicroseconds = new Date().toISOString().replace('Z', '000Z')
    const status = { targetPrimary, targetPrimaryTimestamp: inMicroseconds, phase: 'Switchover in progress' }
    await this.#cluster.api.ok('PATCH', `${CLUSTERS}/${this.#name}/status`, { status })
    await this.#untilHealthy()
  }

  async instances(): Promise<Instance[]> {
    const selector = `cnpg.io/cluster=${this.#name},cnpg.io/podRole=instance`
    const pods = await this.#cluster.api.list(`/api/v1/namespaces/default/pods?labelSelector=${selector}`)
    return pods.map((pod) => ({
      name: pod.metadata.name,
      node: pod.spec.nodeName,
      role: pod.metadata.labels?.['cnpg.io/instanceRole'] ?? '',
      isReady: isReady(pod),
    }))
  }

  async isHealthy(): Promise<boolean> {
    const { spec, status } = await this.#cluster.api.ok('GET', `${CLUSTERS}/${this.#name}`)
    const ready = (await this.instances()).filter((instance) => instance.isReady)
    const hasPrimary = ready.some(({ name, role }) => name === status.targetPrimary && role === 'primary')
    return status.phase === 'Cluster in healthy state' && ready.length === spec.instances && hasPrimary
  }

  async #untilHealthy(): Promise<void> {
    await waitUntil(() => this.isHealthy(), { for: `the database ${this.#name}`, ...PATIENTLY })
  }

  #addVolume(instance: number): Promise<void> {
    return addSharedVolume(this.#cluster, `${this.#name}-${instance}`, 'ReadWriteOnce')
  }
}

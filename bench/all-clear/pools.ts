export const [ZONE, GPU, HUGE_PAGES] = ['topology.kubernetes.io/zone', 'example.com/gpu', 'hugepages-2Mi']
export const [SANDBOX, DRIVER] = ['sandbox', 'disk.example.com']
/** One unit of huge pages, and of disk space. */
export const [PAGES_MIB, DISK_GIB] = [512, 10]

export type Resource = 'GPUs' | 'huge pages' | 'disk space' | 'attached disks'

export interface Pool {
  readonly name: 'old' | 'new'
  readonly nodes: readonly string[]
  readonly cpu: number
  readonly zones: number
  /** The units that each node offers. */
  readonly offers: Readonly<Record<Resource, number>>
  /** The value of each taint. */
  readonly taints: Readonly<Record<string, string>>
  /** True if the RuntimeClass selects it. */
  readonly hasSandbox: boolean
  /** When an agent removes its start-up taint, and when it gets its GPUs. Default: before the move. */
  readonly agent?: 'late' | 'never' | undefined
  readonly driver?: 'late' | 'never' | undefined
}

export interface Workload {
  readonly name: string
  /** Only a Deployment with replicas, and a running Job, have pods. */
  readonly kind: 'Deployment' | 'CronJob' | 'suspended Job' | 'running Job'
  readonly replicas: number
  readonly pod: object
  readonly shape: string
  /** By the name of its claim, the kind of each volume. */
  readonly volumes: Readonly<Record<string, 'zonal' | 'attached'>>
}

export interface RandomPools {
  readonly pools: readonly [Pool, Pool]
  readonly workloads: readonly Workload[]
}

/** Without changes, a pool can run each workload. */
export function poolOf(name: Pool['name'], seed: number, length: number, changes: Partial<Pool> = {}): Pool {
  const nodes = Array.from({ length }, (_, at) => `${name}-${seed}-${at}`)
  const offers = { GPUs: 8, 'huge pages': 8, 'disk space': 8, 'attached disks': 8 }
  return { name, nodes, cpu: 8, zones: 3, offers, taints: {}, hasSandbox: true, ...changes }
}

export function needs(resources: object): object {
  return { containers: [{ name: 'main', image: 'app:1', resources }] }
}

export function workloadOf(given: Omit<Workload, 'volumes'> & Partial<Workload>): Workload {
  const { volumes = {} } = given
  const claims = Object.keys(volumes).map((name) => ({ name, persistentVolumeClaim: { claimName: name } }))
  const usual = { ...needs({ requests: { cpu: '200m' } }), terminationGracePeriodSeconds: 0, volumes: claims }
  return { ...given, volumes, pod: { ...usual, ...given.pod } }
}

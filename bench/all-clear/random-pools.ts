// Draws two pools, and workloads whose rules may or may not suit the new one.

import { diceOf } from '../../test/stories/dice.ts'

const HOST = 'kubernetes.io/hostname'
export const [ZONE, GPU] = ['topology.kubernetes.io/zone', 'example.com/gpu']

export interface Pool {
  readonly name: 'old' | 'new'
  readonly nodes: readonly string[]
  readonly cpu: number
  readonly zones: number
  readonly hasGpu: boolean
  /** The value of its taint `team`. */
  readonly team: string | undefined
}

export interface Workload {
  readonly name: string
  /** Only a Deployment with replicas, and a running Job, have pods. */
  readonly kind: 'Deployment' | 'CronJob' | 'suspended Job' | 'running Job'
  readonly replicas: number
  readonly pod: object
  readonly shape: string
  readonly hasVolume: boolean
}

export interface RandomPools {
  readonly pools: readonly [Pool, Pool]
  readonly workloads: readonly Workload[]
}

export function randomPools(seed: number): RandomPools {
  const { pick, chance } = diceOf(seed)
  const namesOf = (pool: string, length: number): string[] => Array.from({ length }, (_, at) => `${pool}-${seed}-${at}`)
  const old: Pool = { name: 'old', nodes: namesOf('old', 3), cpu: 8, zones: 3, hasGpu: true, team: undefined }
  const fresh: Pool = {
    ...{ name: 'new', nodes: namesOf('new', pick(2, 3, 3, 4)), cpu: pick(4, 8, 8), zones: pick(2, 3, 3) },
    ...{ hasGpu: pick(true, false), team: pick(undefined, undefined, 'a', 'b') },
  }
  const workloads = Array.from({ length: pick(4, 5, 6) }, (_, at): Workload => {
    const name = `s${seed}-app${at}`
    const kind = pick('Deployment', 'Deployment', 'Deployment', 'Deployment', 'CronJob', 'suspended Job', 'running Job')
    const labelSelector = { matchLabels: { app: name } }
    const spread = (topologyKey: string, more = {}): object => ({
      topologySpreadConstraints: [
        { maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector, topologyKey, ...more },
      ],
    })
    const needs = (resources: object): object => ({ containers: [{ name: 'main', image: 'app:1', resources }] })
    const apart = { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey: HOST }] }
    const shapes: Record<string, object> = {
      'selects the old pool': { nodeSelector: { pool: 'old' } },
      'selects its second label': { nodeSelector: { 'example.com/nodegroup': 'old' } },
      'tolerates one value': { tolerations: [{ key: 'team', value: 'a' }] },
      'tolerates the cordon': { tolerations: [{ operator: 'Exists' }] },
      'spreads by host': spread(HOST),
      'spreads by open host': spread(HOST, { nodeTaintsPolicy: 'Honor' }),
      'spreads by zone': spread(ZONE),
      'stays apart': { affinity: { podAntiAffinity: apart } },
      'needs a GPU': needs({ limits: { [GPU]: 1 } }),
      'is large': needs({ requests: { cpu: pick('3', '5') } }),
      'has a zonal volume': { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] },
    }
    const shape = chance(0.5) ? pick(...Object.keys(shapes)) : 'plain'
    const isSingle = ['is large', 'has a zonal volume', 'needs a GPU'].includes(shape)
    const replicas =
      kind === 'Deployment' ? pick(0, ...(isSingle ? [1, 1] : [1, 2, 3, 3])) : Number(kind === 'running Job')
    const usual = { ...needs({ requests: { cpu: '200m' } }), tolerations: [{ key: 'team', operator: 'Exists' }] }
    const pod = { ...usual, terminationGracePeriodSeconds: 0, ...shapes[shape] }
    return { name, kind, replicas, shape, pod, hasVolume: shape === 'has a zonal volume' }
  })
  return { pools: [old, fresh], workloads }
}

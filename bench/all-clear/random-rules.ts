// Draws two pools, and workloads whose rules may or may not suit the new one.

import type { Dice } from '../../test/stories/dice.ts'
import { GPU, needs, poolOf, type RandomPools, type Workload, workloadOf, ZONE } from './pools.ts'

const HOST = 'kubernetes.io/hostname'

export function randomRules(seed: number, { pick, chance }: Dice): RandomPools {
  const old = poolOf('old', seed, 3)
  const fresh = poolOf('new', seed, pick(2, 3, 3, 4), {
    ...{ cpu: pick(4, 8, 8), zones: pick(2, 3, 3), offers: { ...old.offers, GPUs: pick(4, 0) } },
    taints: pick({}, {}, { team: 'a' }, { team: 'b' }),
  })
  const workloads = Array.from({ length: pick(4, 5, 6) }, (_, at): Workload => {
    const name = `s${seed}-app${at}`
    const kind = pick('Deployment', 'Deployment', 'Deployment', 'Deployment', 'CronJob', 'suspended Job', 'running Job')
    const labelSelector = { matchLabels: { app: name } }
    const spread = (topologyKey: string, more = {}): object => ({
      topologySpreadConstraints: [
        { maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector, topologyKey, ...more },
      ],
    })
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
      'has a zonal volume': {},
    }
    const shape = chance(0.5) ? pick(...Object.keys(shapes)) : 'plain'
    const isSingle = ['is large', 'has a zonal volume', 'needs a GPU'].includes(shape)
    const replicas =
      kind === 'Deployment' ? pick(0, ...(isSingle ? [1, 1] : [1, 2, 3, 3])) : Number(kind === 'running Job')
    const pod = { tolerations: [{ key: 'team', operator: 'Exists' }], ...shapes[shape] }
    const volumes = shape === 'has a zonal volume' ? ({ [name]: 'zonal' } as const) : {}
    return workloadOf({ name, kind, replicas, shape, pod, volumes })
  })
  return { pools: [old, fresh], workloads }
}

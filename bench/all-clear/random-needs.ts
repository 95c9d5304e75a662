// Draws a new pool that just meets the needs of its workloads, or just misses one. A second flaw could hide the first.

import type { Dice } from '../../test/stories/dice.ts'
import {
  DISK_GIB,
  GPU,
  HUGE_PAGES,
  needs,
  PAGES_MIB,
  type Pool,
  poolOf,
  type RandomPools,
  type Resource,
  SANDBOX,
  type Workload,
  workloadOf,
} from './pools.ts'

const RESOURCES = ['GPUs', 'huge pages', 'disk space', 'attached disks'] as const
export const TOPICS = [...RESOURCES, 'RuntimeClass', 'device taint', 'start-up taint', 'late driver'] as const
export const VARIANTS = ['good', 'bad for a pod', 'bad for a template'] as const

type Topic = (typeof TOPICS)[number]
type Need = Resource | 'RuntimeClass' | 'nothing'

const OTHER_DEVICE = 'example.com/fpga'
const TEAM = { key: 'team', operator: 'Exists' }
export const TOLERATIONS = [TEAM, ...[GPU, OTHER_DEVICE].map((key) => ({ key, operator: 'Exists' }))]
const NEED_OF: Partial<Record<Topic, Need>> = {
  'device taint': 'GPUs',
  'late driver': 'GPUs',
  'start-up taint': 'nothing',
}

export function randomNeeds(seed: number, dice: Dice, topic: Topic, variant: (typeof VARIANTS)[number]): RandomPools {
  const { pick, chance } = dice
  const main = NEED_OF[topic] ?? (topic as Need)
  const [size, isBad] = [pick(2, 3), variant !== 'good']
  const [workloads, offers]: [Workload[], Record<Resource, number>] = [[], { ...poolOf('new', seed, 0).offers }]
  const add = (need: Need, units: number, isRunning: boolean): void => {
    const name = `s${seed}-app${workloads.length}`
    const kind = isRunning ? 'Deployment' : pick('CronJob', 'CronJob', 'CronJob', 'suspended Job', 'Deployment')
    const shape = `needs ${need}${need in offers ? `: ${units}` : ''}`
    workloads.push(workloadOf({ name, kind, replicas: Number(isRunning), shape, ...podOf(name, need, units) }))
  }

  for (const need of [...RESOURCES, 'RuntimeClass', 'nothing'] as const) {
    if (need !== main && need !== 'nothing' && !chance(0.5)) continue
    const units = pick(need === 'GPUs' ? 1 : 3, 2, 4)
    // With one pod more than nodes, only their sum can be too large.
    const rivals = need === topic && need !== 'RuntimeClass' ? pick(0, size) : 0
    for (let rival = 0; rival < rivals; rival++) add(need, units, true)
    const isChosen = need === main && isBad
    add(need, units, isChosen ? variant === 'bad for a pod' : need === 'nothing' || pick(true, false))
    if (need !== 'RuntimeClass' && need !== 'nothing')
      offers[need] = units * (rivals > 0 ? 2 : 1) - Number(isBad && need === topic)
  }

  const tainted = topic === 'device taint' || chance(0.4) ? pick('both', 'both', 'new') : 'none'
  const ofDevice = { [GPU]: 'present' }
  const taints = { ...(tainted !== 'none' && ofDevice), ...(chance(0.4) && { team: 'a' }) }
  const late = (own: Topic): 'late' | undefined => (topic === own || chance(0.15) ? 'late' : undefined)
  const flaws: Partial<Record<Topic, Partial<Pool>>> = {
    RuntimeClass: pick({ hasSandbox: false }, { cpu: 4 }),
    'device taint': { taints: { ...taints, [OTHER_DEVICE]: 'present' } },
    'start-up taint': { agent: 'never' },
    'late driver': { driver: 'never' },
  }
  const good = { offers, taints, agent: late('start-up taint'), driver: late('late driver') }
  const old = poolOf('old', seed, 3, { taints: tainted === 'both' ? ofDevice : {} })
  return { pools: [old, poolOf('new', seed, size, { ...good, ...(isBad && flaws[topic]) })], workloads }
}

/** Admission adds the toleration for a GPU, and those of the RuntimeClass. Its overhead is one CPU. */
function podOf(name: string, need: Need, units: number): Pick<Workload, 'pod'> & Partial<Workload> {
  const asking = (limits: object, tolerations = TOLERATIONS): object => ({
    ...needs({ requests: { cpu: '200m' }, limits }),
    tolerations,
  })
  const disks = Array.from({ length: units }, (_, at) => [`${name}-${at}`, 'attached'])
  return {
    GPUs: { pod: asking({ [GPU]: units }, [TEAM]) },
    'huge pages': { pod: asking({ [HUGE_PAGES]: `${units * PAGES_MIB}Mi` }) },
    'disk space': { pod: asking({ 'ephemeral-storage': `${units * DISK_GIB}Gi` }) },
    'attached disks': { pod: asking({}), volumes: Object.fromEntries(disks) },
    RuntimeClass: { pod: { ...needs({ requests: { cpu: '3500m' } }), runtimeClassName: SANDBOX } },
    nothing: { pod: asking({}) },
  }[need]
}

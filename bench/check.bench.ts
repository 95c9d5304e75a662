import { parseArgs } from 'node:util'
import { inParallel } from '../src/ports/in-parallel.ts'
import { judgeCluster, type Score, type Scores, startJudge } from './check/judge.ts'
import { randomCluster } from './check/random-cluster.ts'
import { figure } from './figure.ts'
import { sized } from './size.ts'

// The real `kubectl drain` judges `noderoll check`. See bench/README.md.
const { values } = parseArgs({
  options: { from: { type: 'string', default: '74000' }, seeds: { type: 'string' }, tiny: { type: 'boolean' } },
})
const seeds =
  values.seeds?.split(',').map(Number) ??
  Array.from({ length: sized({ full: 30, tiny: 1 }) }, (_, index) => Number(values.from) + index)
if (!seeds.every(Number.isInteger)) throw new Error('a seed is not an integer; write --from 100, or --seeds 7,12')

/** The clusters mostly wait, so several control planes work side by side. */
const CONTROL_PLANES = 3
const METRICS: Readonly<Record<keyof Score, string>> = {
  right: 'right',
  wrong: 'false',
  missed: 'missed',
  maybeHappened: 'maybe_happened',
  maybeSpared: 'maybe_spared',
}
const TOPICS: Readonly<Record<keyof Scores, string>> = {
  blockers: 'blockers',
  blockedDrains: 'blocked_drains',
  outages: 'outages',
  lostData: 'lost_data',
  lostPods: 'lost_pods',
}

const planes = await Promise.all(seeds.slice(0, CONTROL_PLANES).map(startJudge))
const free = [...planes]
try {
  const all = await inParallel(seeds, planes.length, async (seed) => {
    const kube = free.pop()
    if (kube === undefined) throw new Error('no control plane is free')
    const scores = await judgeCluster(kube, randomCluster(seed))
    free.push(kube)
    const errors = Object.entries(scores).flatMap(([topic, { wrong, missed }]) => [
      ...wrong.map((name) => `false in ${topic}: ${name}`),
      ...missed.map((name) => `missed in ${topic}: ${name}`),
    ])
    console.error(`seed ${seed}: ${errors.join(', ') || 'no error'}`)
    return scores
  })
  figure('check', 'clusters', all.length, 'clusters')
  for (const topic of Object.keys(TOPICS) as (keyof Scores)[])
    for (const metric of Object.keys(METRICS) as (keyof Score)[])
      figure(
        'check',
        `${TOPICS[topic]}_${METRICS[metric]}`,
        all.flatMap((one) => one[topic][metric]).length,
        'findings',
      )
} finally {
  await Promise.all(planes.map((kube) => kube.stop()))
}

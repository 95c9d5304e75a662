import { it } from 'vitest'
import { addBudget, runWorkload } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import type { RolloutBed } from '../../support/rollout/rollout-bed.js'
import { variants } from '../../support/run/variants.js'
import { Dice } from './dice.js'
import { ODDITIES, type Oddity } from './oddities.js'
import { BATCH, GENERAL, PLATFORMS, type Platform, type PlatformName, type Size } from './platforms.js'
import { RecordedAnswers } from './recorded-answers.js'

const RECORD = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const EARLIER = 'elsewhere/default/cluster-rollout/prod/an-earlier-run'
const NO_SETTINGS = { offerings: null, rootDiskGiB: null, affinityGroups: null }

/** Each platform gets one cluster of each kind. The three odd clusters share all oddities between them. */
const KINDS = ['new', 'changed', 'half rebooted', 'undone'] as const
type Kind = (typeof KINDS)[number]

describeRollout('the plans for a seeded cluster equal those of the release', { keepsWorker: true }, (bed) => {
  const answers = new RecordedAnswers(bed, 'plans')
  const cases = (Object.keys(PLATFORMS) as PlatformName[]).flatMap((name) => KINDS.map((kind) => [name, kind] as const))

  it.each(cases)('%s, %s', async (name, kind) => {
    const dice = new Dice(`${name}/${kind}`)
    const size = {
      control: { new: 3, changed: 0, 'half rebooted': 1, undone: 3 }[kind],
      worker: 5 + dice.below(6),
      batch: 2,
    }
    const platform = await PLATFORMS[name](bed, dice, size)
    if (kind !== 'new') {
      await runWorkload(bed.kube.api, 'StatefulSet', 'db', { on: dice.pick(platform.workers) })
      if (dice.below(2) === 0) await addBudget(bed.kube.api, 'db', 1)
      await bed.kube.api.ok('PATCH', RECORD, { data: await storedData(bed, platform, size, kind) })
      const nodes = dice.shuffle(platform.workers)
      for (const [at, oddity] of odditiesOf(name, kind).entries())
        await ODDITIES[oddity](bed, nodes[at] ?? '', platform)
    }
    await answers.startWorker()
    const target = { ...bed.target(), machines: platform.machines }

    answers.expectSame(`${name}, ${kind}: status`, await answers.ask('clusterStatus', target))
    // CI asks for each job once on each platform. The turn moves, so each job still meets each kind of cluster.
    const turn = (KINDS.indexOf(kind) + Object.keys(PLATFORMS).indexOf(name)) % KINDS.length
    const jobs = Object.entries(jobsFor(platform, size, dice))
    for (const [job, fields] of jobs.flatMap((one, at) => (at % KINDS.length === turn ? [one] : variants(one))))
      answers.expectSame(
        `${name}, ${kind}: ${job}`,
        await answers.ask('planRollout', { ...target, rollout: true, ...fields }),
      )
  })
})

function odditiesOf(name: PlatformName, kind: Kind): Oddity[] {
  const all = new Dice(name).shuffle(Object.keys(ODDITIES) as Oddity[])
  return all.filter((_, index) => KINDS[1 + (index % 3)] === kind)
}

function jobsFor(
  { from, to, more, workers, instances }: Platform,
  { control }: Size,
  dice: Dice,
): Record<string, object> {
  const withSettings = (settings: object, limits: object = {}): object => ({
    ...(control > 0 && { control: settings }),
    worker: { select: { labels: GENERAL }, ...settings, ...limits },
    batch: { type: 'worker', select: { labels: BATCH }, ...settings },
  })
  const [plain, pools] = [withSettings({}), withSettings({ offering: to })]
  const wide = withSettings({ offering: to }, { maxUnavailable: '50%', ...(instances && { maxSurge: 2 }) })
  const some = (): string[] => dice.shuffle(workers).slice(0, 3)
  const onlyWorkers = { pools: plain, only: ['worker', 'batch'] }
  return {
    'no pools': {},
    'no settings': { pools: plain },
    offering: { pools },
    'several at once': { pools: wide },
    'zones together, stopped machines stay off': { pools: wide, zones: 'together', startStopped: false },
    'all settings': { pools: withSettings({ offering: to, rootDiskGiB: 100, ...more }) },
    'a list of offerings': { pools: withSettings({ offering: [to, from] }) },
    'impossible settings': { pools: withSettings({ rootDiskGiB: 40 }, { offering: 'none' }) },
    'only stores': { pools, rollout: false },
    'one pool': { pools, only: ['batch'] },
    stages: {
      pools: wide,
      stages: [
        { nodes: 1, soak: '1h' },
        { nodes: '50%', approval: true },
      ],
    },
    nodes: { pools, nodes: some() },
    skipNodes: { pools, skipNodes: some() },
    limit: { pools: wide, limit: 1 + dice.below(5) },
    'unknown names': { pools, nodes: ['x-1', workers[0]], skipNodes: ['x-2'] },
    reboot: { pools: wide, reboot: true },
    'reboot of some': { ...onlyWorkers, reboot: true, skipNodes: some(), limit: 3 },
    'reboot if required': { pools: plain, reboot: 'ifRequired' },
    replace: { pools: plain, reboot: 'replace' },
    'replace some': { ...onlyWorkers, reboot: 'replace', nodes: some(), limit: 2 },
    undo: { pools: wide, undo: true },
    'undo of some': { undo: true, skipNodes: some(), limit: 2 },
  }
}

/** Returns the ConfigMap as the release leaves it after a change of the pool `worker`. */
async function storedData(bed: RolloutBed, platform: Platform, { control }: Size, kind: Kind): Promise<object> {
  const { from, to, workers, instances, idOf } = platform
  const change = {
    from: { ...NO_SETTINGS, offerings: [from] },
    to: { ...NO_SETTINGS, offerings: [to], rootDiskGiB: 80 },
  }
  const isUndone = kind === 'undone'
  const pools = {
    ...(control > 0 && { control: { type: 'control', select: { kind: 'controlPlaneRole' }, settings: NO_SETTINGS } }),
    worker: {
      type: 'worker',
      select: { kind: 'labels', labels: GENERAL },
      settings: instances ? NO_SETTINGS : change[isUndone ? 'from' : 'to'],
    },
    batch: { type: 'worker', select: { kind: 'labels', labels: BATCH }, settings: NO_SETTINGS },
  }
  const changes = instances ? { pools: {}, models: { workers: change } } : { pools: { worker: change }, models: {} }
  const bootIds: Record<string, string> = {}
  for (const [at, node] of workers.entries())
    bootIds[idOf(node)] = at % 3 === 0 ? 'an earlier boot' : (await bed.node(node)).status.nodeInfo.bootID
  const values = {
    pools,
    poolOrder: isUndone ? Object.keys(pools).reverse() : Object.keys(pools),
    nodeSeconds: { worker: 120 },
    lastChange: { rollout: EARLIER, at: '2026-01-01T00:00:00.000Z', ...changes, ...(isUndone && { isUndone }) },
    ...(kind === 'half rebooted' && { reboot: { endsWith: null, bootIds, others: [], replaces: instances?.slice(2) } }),
    ...(instances && kind === 'changed' && { unverified: instances.slice(-1) }),
    ...(instances && kind !== 'undone' && { bootstrap: { workers: { hash: 'b', old: instances.slice(1, 3) } } }),
  }
  const texts = Object.entries(values).map(([key, value]) => [key, JSON.stringify(value)])
  return { version: '1', cluster: 'prod', state: 'Running', ...Object.fromEntries(texts) }
}

// Runs in the thread with the virtual clock. Tests use player.ts.

import { ApplicationFailure } from '@temporalio/common'
import { isTestPod } from '../../../simulation/kubelets/test-pod.ts'
import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import { failedOf } from '../../../src/api/failures.ts'
import type { NoticeJob } from '../../../src/api/notices.ts'
import type { RolloutResult } from '../../../src/api/results.ts'
import type { UncordonResult } from '../../../src/api/uncordon.ts'
import { readNoticeSettings } from '../../../src/worker/notice-settings.ts'
import { currentRollout } from '../../../src/workflows/cluster-rollout.ts'
import { nodeNotice } from '../../../src/workflows/node-notice.ts'
import { clusterStatus, planRollout } from '../../../src/workflows/read-only.ts'
import { releaseCluster } from '../../../src/workflows/release-cluster.ts'
import { uncordonNodes } from '../../../src/workflows/uncordon-nodes.ts'
import { Belongings } from '../judge/belongings.ts'
import { censusOf } from '../judge/census.ts'
import { judgeDrain } from '../judge/judge-drain.ts'
import { judgeUncordon } from '../judge/judge-uncordon.ts'
import { NewOutages } from '../judge/new-outages.ts'
import { nodeStatesOf } from '../judge/node-states.ts'
import { Witness } from '../judge/witness.ts'
import { acceptanceOf, orIncomplete, specOf, TARGET, typeOf, withFields } from '../spec.ts'
import type { Moment } from '../story.ts'
import { later, resetClock, runUntil, seconds, sleep } from '../virtual/clock.ts'
import { asPayload, Execution, type StoryWorker } from '../virtual/execution.ts'
import { CancellationScope } from '../virtual/sdk.ts'
import { startWorker } from '../worker/worker.ts'
import { applicationsOn, runClusterAutoscaler } from '../world/autoscalers.ts'
import { runCronJob } from '../world/cron-jobs.ts'
import { kubectl } from '../world/kubectl.ts'
import { type Controls, scheduleLife } from '../world/life.ts'
import { LonePodOwner } from '../world/lone-pods.ts'
import type { Machine } from '../world/machine.ts'
import { patch, uncordonWhenReady } from '../world/maintenance.ts'
import { announce } from '../world/notices.ts'
import { START_SECONDS, World } from '../world/world.ts'
import { type Asked, commandOf, type DrainEnd, type DrainStep, type DrainStory, type PlayedDrains } from './story.ts'

const CLUSTER = { cluster: TARGET.cluster, kubernetes: TARGET.kubernetes }
const WITHOUT_MACHINES = { ...CLUSTER, machines: { provider: 'nodes' } }

/** The age of the lone pods at the first step. */
const LONE_SECONDS = 120

type Told = Pick<DrainEnd, 'type' | 'said' | 'result' | 'remedies' | 'doubts' | 'notice' | 'uncordon'>
type Job = Extract<DrainStep, { do: 'drain' | 'uncordon' | 'resize' | 'release' | 'notice' | 'look' }>

export function playDrains(story: DrainStory): Promise<PlayedDrains> {
  resetClock(story.isExact === true)
  const user = new User(story)
  return runUntil(user.doAll(), () => user.executions.some((one) => one.wake()))
}

/** The person who drains the nodes. */
class User implements Controls {
  /** Those that run. */
  executions: Execution[] = []
  readonly #story: DrainStory
  readonly #world: World
  readonly #belongings: Belongings
  readonly #owners: readonly LonePodOwner[]
  #worker: StoryWorker
  #isInJob = false

  constructor(story: DrainStory) {
    this.#story = story
    this.#world = new World({ ...story, pool: 'old' })
    this.#belongings = new Belongings(this.#world)
    this.#owners = (story.lonePods ?? []).map((one) => new LonePodOwner(this.#world, one))
    this.#worker = startWorker(this.#world)
  }

  cancel(now: boolean): void {
    if (this.#isInJob) this.executions.at(-1)?.send('cancel', { now })
  }

  loseWorker(): void {
    for (const lose of this.#worker.whenLost) lose()
    this.#worker = startWorker(this.#world)
  }

  async doAll(): Promise<PlayedDrains> {
    const world = this.#world
    await this.#build()
    const ends: Promise<DrainEnd>[] = []
    let last: DrainEnd | undefined
    for (const [at, step] of this.#story.steps.entries()) {
      // The control of the judge has deleted nodes.
      if (world.isCalm) break
      if (step.onlyAfterStop && last?.type === 'done') continue
      if (step.onlyAfterDone && last && last.type !== 'done') continue
      if (at > 0) await sleep((step.pause ?? 120) * 1000)
      if (step.do === 'kubectl') await kubectl(world, step.words)
      else if (step.do === 'patch') void patch(world, step.node, step)
      else if (step.do === 'maintain') await patch(world, step.node).then(() => uncordonWhenReady(world, step.node))
      else if (step.do === 'uncordon' && !('tryNode' in this.#worker.activities))
        for (const node of step.asked.names ?? []) await uncordonWhenReady(world, node)
      else if (step.do === 'repair') world.faults.repair()
      else {
        ends.push(this.#run(step, last))
        if (!step.isInBackground) last = await ends.at(-1)
      }
      world.kubelets.syncAll()
    }
    return { ends: await Promise.all(ends), timeline: world.timeline }
  }

  async #build(): Promise<void> {
    const [world, { added = [], addedBefore = 60, autoscaler, cronJobs = [] }] = [this.#world, this.#story]
    await world.build()
    for (const one of cronJobs) await runCronJob(world, one)
    const join = (): void => {
      for (const [at, joining] of added.entries()) world.join(`n-${at + 1}`, joining)
    }
    later(join, (START_SECONDS - addedBefore - seconds()) * 1000)
    for (const owner of this.#owners) later(() => owner.create(), (START_SECONDS - LONE_SECONDS - seconds()) * 1000)
    scheduleLife(world, this)
    await sleep((START_SECONDS - seconds()) * 1000)
    for (const app of world.apps.values()) app.lackedPodAtStart = app.ready < app.replicas
    if (autoscaler) runClusterAutoscaler(world, autoscaler)
  }

  async #run(job: Job, last: DrainEnd | undefined): Promise<DrainEnd> {
    const followed = last?.remedies.find(({ kind, spec }) => kind === job.follows && spec)
    const [world, story, spec] = [this.#world, this.#story, withFields(this.#specOf(job), followed?.spec)]
    const asked = job.do === 'drain' ? job.asked : undefined
    const hasPlan = job.do === 'drain' || job.do === 'resize'
    const plan = hasPlan ? await this.#call(planRollout, spec).catch(() => undefined) : undefined
    const [began, atStart, before] = [seconds(), nodeStatesOf(world), censusOf(world)]
    const witness = new Witness(world, false, spec)
    const newOutages = new NewOutages(world)
    const { close, ...seen } = this.#watch(asked)
    const told = await this.#execute(job, spec)
    close()
    witness.close()
    newOutages.close()
    world.trace(`= ${told.type}: ${told.said}`)
    const placesOf = (name: string): string[] =>
      world.app(name).pods.flatMap(({ isServing, machine }) => (isServing ? machine.name : []))
    const end = {
      ...told,
      ...seen,
      ...nodeStatesOf(world),
      plan,
      deleted: [...world.deleted.keys()],
      erased: this.#belongings.erased,
      firstEnds: { ...this.#belongings.firstEnds },
      mostAtOnce: { ...this.#belongings.mostAtOnce },
      tries: Object.fromEntries(this.#owners.map(({ given, tries }) => [given.name, [...tries]])),
      places: Object.fromEntries(story.apps.map(({ name }) => [name, placesOf(name).sort()])),
      fewest: witness.fewest,
      most: witness.most,
      handedBack: [...witness.handedBack],
      downSeconds: witness.downSeconds,
      seconds: Math.round(seconds() - began),
      statusAfter: job.looksAfter && (await this.#call(clusterStatus, job.do === 'resize' ? TARGET : WITHOUT_MACHINES)),
    }
    world.moments.emit('run 1 ends')
    if (job.do === 'uncordon')
      return { ...end, ...judgeUncordon({ ...end, world, selected: this.#selectedBy(job.asked), atStart, spec }) }
    if (asked === undefined) return { ...end, verdict: job.do, wrongs: [] }
    const selected = this.#selectedBy(asked)
    return {
      ...end,
      ...(await judgeDrain({ ...end, world, story, asked, selected, atStart, before, witness, newOutages, spec })),
    }
  }

  #specOf(job: Job): object {
    if (job.do === 'drain' || job.do === 'uncordon') return { ...CLUSTER, ...job.spec, drainNodes: job.asked }
    const pools = { worker: { offering: 'large', select: { labels: { pool: 'old' } } } }
    return job.do === 'resize'
      ? specOf(this.#world.story, { spec: { pools, ...job.spec } }, undefined)
      : WITHOUT_MACHINES
  }

  #selectedBy({ names, selector, to }: Asked = {}): Machine[] {
    return [...this.#world.machines.values()].filter(
      ({ name, pool }) =>
        names?.includes(name) ??
        (to !== `pool=${pool}` && [`pool=${pool}`, 'kubernetes.io/os=linux'].includes(selector ?? '')),
    )
  }

  /** Also emits the moments `w-1 is empty` and `the selection is empty`. */
  #watch(asked: Asked | undefined): Pick<DrainEnd, 'moves' | 'testPods' | 'wereCordoned'> & { close(): void } {
    const [world, began] = [this.#world, seconds()]
    const [moves, testPods]: [DrainEnd['moves'][number][], DrainEnd['testPods'][number][]] = [[], []]
    const wereCordoned: string[] = []
    const subscriptions = [
      world.moments.subscribe(
        (moment) => moment.endsWith(' is cordoned') && wereCordoned.push(...moment.split(' ', 1)),
      ),
      world.takenDown.subscribe(({ app, machine }) => {
        moves.push({ app: app?.name ?? '', from: machine.name, at: seconds() - began, ...nodeStatesOf(world) })
      }),
      world.store.subscribe(({ resource, before, object, deleted }) => {
        const on = resource === PODS ? (object as Pod).spec.nodeName : undefined
        if (on === undefined) return
        if (before === null && isTestPod(object)) testPods.push({ on, at: seconds() - began })
        const isEmpty = (one: Machine): boolean => applicationsOn(world, one).length === 0
        if (!deleted || isTestPod(object) || !isEmpty(world.machine(on))) return
        world.moments.emit(`${on} is empty`)
        if (this.#selectedBy(asked).every(isEmpty)) world.moments.emit('the selection is empty')
      }),
    ]
    return { moves, testPods, wereCordoned, close: () => void subscriptions.map((unsubscribe) => unsubscribe()) }
  }

  async #execute(job: Job, spec: object): Promise<Told> {
    if (job.do === 'look') return { type: 'looked', said: '', remedies: [] }
    if (job.do === 'notice') return this.#handle(job)
    if (job.do === 'release')
      return { type: 'released', said: JSON.stringify(await this.#call(releaseCluster, spec)), remedies: [] }
    const memo = job.do === 'drain' ? { command: [...commandOf(job.asked), '--file', 'SPEC'] } : undefined
    this.#isInJob = true
    try {
      if (job.do === 'uncordon') {
        const uncordon = await this.#call(uncordonNodes, spec)
        return { type: 'done', said: uncordon.nodes.flatMap((one) => one.warnings).join('\n'), uncordon, remedies: [] }
      }
      const result = await this.#call(
        (one) => orIncomplete(currentRollout(one)),
        { ...acceptanceOf(this.#world.story), ...spec },
        memo,
      )
      const doubts = typeOf(result) === 'done' ? result.drain?.doubts?.map(({ code }) => code) : undefined
      return { type: typeOf(result), said: result.warnings.join('\n'), result, doubts, remedies: [] }
    } catch (error) {
      if (!(error instanceof ApplicationFailure)) throw error
      const result = asPayload(error.details?.[0] as (RolloutResult & { uncordon?: UncordonResult }) | undefined)
      const remedies = failedOf(error, 'the drain').remedies ?? []
      return {
        type: error.type ?? '',
        said: error.message,
        result: result?.outcome && result,
        uncordon: result?.uncordon,
        remedies,
      }
    } finally {
      this.#isInJob = false
    }
  }

  async #handle({ node, type }: Extract<Job, { do: 'notice' }>): Promise<Told> {
    const world = this.#world
    const [settings] = readNoticeSettings(JSON.stringify(CLUSTER), [])
    const names = { nodeName: node, nodeUid: world.store.find(NODES, '', node)?.metadata.uid }
    const job = { ...settings, ...names, notice: announce(world, world.machine(node), type), isCleanup: false }
    try {
      return {
        type: 'done',
        said: '',
        notice: await this.#call((one) => nodeNotice(one as NoticeJob), job),
        remedies: [],
      }
    } catch (error) {
      if (!(error instanceof ApplicationFailure)) throw error
      return { type: error.type ?? '', said: error.message, notice: asPayload(error.details?.[0] ?? {}), remedies: [] }
    }
  }

  async #call<T>(workflow: (spec: unknown) => Promise<T>, spec: object, memo?: object): Promise<T> {
    const trace = (line: string): void => {
      this.#world.trace(line)
      this.#world.moments.emit(`${line.split(':')[0]} begins` as Moment)
    }
    const execution = new Execution(() => this.#worker, trace, memo)
    this.executions.push(execution)
    try {
      return asPayload(await CancellationScope.nonCancellable(() => workflow(asPayload(spec))))
    } finally {
      this.executions = this.executions.filter((one) => one !== execution)
      Execution.current = this.executions.at(-1) ?? execution
    }
  }
}

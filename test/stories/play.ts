// Runs in the thread with the virtual clock. Tests use player.ts.

import { ApplicationFailure } from '@temporalio/common'
import { isFinished } from '../../simulation/kubernetes/kinds/pod.ts'
import { failedOf } from '../../src/api/failures.ts'
import type { RolloutResult } from '../../src/api/results.ts'
import type { Remedy } from '../../src/core/findings/remedy.ts'
import { rescueFirst } from '../../src/core/remedies/ways-out.ts'
import { listenForCrashes } from '../../src/ports/crashes.ts'
import { acceptFailure } from '../../src/workflows/accept-failure.ts'
import { currentRollout } from '../../src/workflows/cluster-rollout.ts'
import { clusterStatus, planRollout } from '../../src/workflows/read-only.ts'
import { accountOf } from './account.ts'
import { type Spec, writtenByInit, writtenForHosts } from './init.ts'
import { AdviceHarms } from './judge/advice-harm.ts'
import { leftAtStop, retryMachinesOf, spreadByRetry } from './judge/aftermath.ts'
import { type Count, censusOf } from './judge/census.ts'
import { BLOCKED, judge } from './judge/judge.ts'
import { NewOutages } from './judge/new-outages.ts'
import { DownApps } from './judge/reported-down.ts'
import type { Acceptance } from './judge/stores.ts'
import { TollKeeper, worseThanWaiting } from './judge/toll.ts'
import { Witness } from './judge/witness.ts'
import { firstSizesOf } from './sizes.ts'
import { orIncomplete, specOf, TARGET, typeOf, withFields } from './spec.ts'
import type { End, Played, Run, Story } from './story.ts'
import { AT_BAD_CHANGE } from './story.ts'
import { later, resetClock, runUntil, seconds, sleep } from './virtual/clock.ts'
import { asPayload, Execution, type StoryWorker } from './virtual/execution.ts'
import { CancellationScope } from './virtual/sdk.ts'
import { startWorker } from './worker/worker.ts'
import { kubectl } from './world/kubectl.ts'
import { type Controls, lifeBeforeSteps, scheduleLife } from './world/life.ts'
import { START_SECONDS, World } from './world/world.ts'

/** Damage from this long before the first rollout is old. */
const OLD_SECONDS = 100
/** A rollout has noted the old damage by then, and has evicted nothing. */
const FIRST_LOOK_MS = 300
/** In a longer pause, the kubelets report only at its ends. */
const REPORTED_SECONDS = 900
const TAIL_SECONDS = 1_800
/** A user reads a stop for so long. */
const READING_SECONDS = 30

export async function play(story: Story): Promise<Played> {
  const played = await playBesideWaiting(story)
  return story.triesAdvice ? withFirstAdvice(story, played) : played
}

/** Plays the story again up to its last stop, so that the advice changes no other figure. */
async function withFirstAdvice(story: Story, { ends, timeline }: Played): Promise<Played> {
  const at = ends.findLastIndex(({ account }) => account?.advice)
  const stop = ends[at]
  if (!stop?.account?.advice) return { ends, timeline }
  const again = await playOnce({ ...story, hasNoControl: true }, at + 1)
  const harms = [...stop.harms, ...(again.ends[at]?.harms.filter(({ kind }) => kind === 'advice_harms') ?? [])]
  return {
    ends: ends.with(at, { ...stop, harms, triedAdvice: stop.account.advice.kind }),
    timeline: [...timeline, `once more, from the end of rollout ${at + 1}:`, ...again.timeline],
  }
}

async function playBesideWaiting(story: Story): Promise<Played> {
  const { ends, timeline, hasMovedPods } = await playOnce(story)
  const last = ends.at(-1)
  if (!last?.toll || !hasMovedPods || story.runs?.some(({ follows }) => follows)) return { ends, timeline }
  const tollOf = async (spec: object | undefined) =>
    (await playOnce({ ...story, hasNoControl: true, spec: { ...spec } })).ends.at(-1)?.toll
  // The plain drain of the judge has changed the cluster.
  const acted = last.verdict === BLOCKED ? await tollOf(story.spec) : last.toll
  const waited = await tollOf({ ...story.spec, workloads: { moveBack: false } })
  const harms = [...last.harms, ...(acted && waited ? worseThanWaiting(acted, waited) : [])]
  const tolls = [`toll: ${JSON.stringify(acted)}`, `without moves: ${JSON.stringify(waited)}`]
  return { ends: ends.with(-1, { ...last, harms }), timeline: [...timeline, ...tolls] }
}

async function playOnce(story: Story, adviceAfter?: number): Promise<Played & { readonly hasMovedPods: boolean }> {
  resetClock(story.isExact === true)
  const world = new World(story)
  const user = new User(world)
  let hasMovedPods = false
  world.moments.subscribe((moment) => {
    hasMovedPods ||= moment.endsWith('is tainted')
  })
  const played = await runUntil(user.runAll(adviceAfter), () => user.execution?.wake() ?? false)
  return { ...played, hasMovedPods }
}

function remedyFor({ follows }: Run, last: End | undefined): Remedy {
  const usable = last?.remedies.filter(({ command, spec }) => command ?? spec)
  const remedy = usable?.find(({ kind, text }) => (follows instanceof RegExp ? follows.test(text) : kind === follows))
  if (remedy === undefined) throw new Error(`there is no remedy of the kind ${follows}: ${last?.said}`)
  return remedy
}

/** The person who starts the rollouts of a story. */
class User implements Controls {
  execution: Execution | undefined
  readonly #world: World
  readonly #beforeStep: ReturnType<typeof lifeBeforeSteps>
  #worker: StoryWorker
  #beforeMove = (): void => undefined
  #afterReset = (): void => undefined
  #givenUp: readonly string[] = []
  #fromInit: Spec | undefined

  constructor(world: World) {
    this.#world = world
    this.#beforeStep = lifeBeforeSteps(world, this)
    this.#worker = this.#startWorker()
  }

  cancel(now: boolean): void {
    this.execution?.send('cancel', { now })
  }

  loseWorker(): void {
    for (const lose of this.#worker.whenLost) lose()
    this.#worker = this.#startWorker()
  }

  upgrade(): void {
    this.loseWorker()
    // Stories also run on releases that do not export this signal.
    this.execution = this.execution?.reset('cancel', { now: true, isHandOver: true })
    this.#afterReset()
  }

  /** After so many rollouts, the user follows the first advice instead of the story. The timeline then has only that. */
  async runAll(adviceAfter?: number): Promise<Played> {
    const world = this.#world
    await world.build(firstSizesOf(world.story))
    if (world.story.init) this.#fromInit = (await writtenByInit(world)).spec
    if (world.story.isPatch) this.#fromInit = await writtenForHosts(world)
    scheduleLife(world, this)
    await sleep((START_SECONDS - OLD_SECONDS - seconds()) * 1000)
    const before = censusOf(world)
    await sleep(OLD_SECONDS * 1000)
    later(() => {
      for (const app of world.apps.values()) app.lackedPodAtStart = app.ready < app.replicas
    }, FIRST_LOOK_MS)
    const keeper = (world.story.hasToll || adviceAfter !== undefined) && new TollKeeper(world)
    const downApps = new DownApps(world)
    const ends: End[] = []
    for (const run of world.story.runs ?? [{}]) {
      const last = ends.at(-1)
      if (last?.verdict === BLOCKED) break
      if (run.onlyAfter && run.onlyAfter !== (last?.type === 'done' ? 'done' : 'stop')) continue
      if (run.spec?.undo && world.changed.length === 0) continue
      if (last !== undefined) await this.#prepare(run)
      const own = run.follows ? await this.#follow(run, remedyFor(run, last)) : run
      const end = await this.#roll(own, before, last, downApps)
      ends.push({ ...end, ...(run.looksAfter && (await this.#lookAfter(run))) })
      world.moments.emit(`run ${ends.length} ends`)
      if (!keeper || !end.account?.advice || ends.length !== adviceAfter) continue
      world.timeline.length = 0
      const harms = await this.#tryAdvice(own, end.account.advice, keeper)
      return { ends: ends.with(-1, { ...end, harms }), timeline: world.timeline }
    }
    const last = ends.at(-1)
    if (!keeper || !last) return { ends, timeline: world.timeline }
    await sleep(TAIL_SECONDS * 1000)
    return { ends: ends.with(-1, { ...last, toll: keeper.toll }), timeline: world.timeline }
  }

  #startWorker(): StoryWorker {
    const worker = startWorker(this.#world)
    const activities = Object.entries(worker.activities).map(([name, act]) => [
      name,
      (...input: { occasion?: { kind: string } }[]) => {
        if (name === 'moveBack') this.#beforeMove()
        const wait = this.#beforeStep(input[0]?.occasion?.kind === 'atEnd' ? 'the last check' : name)
        return wait ? wait.then(() => act(...input)) : act(...input)
      },
    ])
    return { ...worker, activities: Object.fromEntries(activities) }
  }

  /** Follows the advice to the letter. No advice can know a fault that has not shown yet, so none comes. */
  async #tryAdvice(stopped: Run, advice: Remedy, keeper: TollKeeper): Promise<End['harms']> {
    const world = this.#world
    world.isCalm = true
    if (!world.faults.hasChangeShown) world.faults.repair()
    await sleep(READING_SECONDS * 1000)
    const harms = new AdviceHarms(world, keeper)
    const { command = [], workflow, spec } = advice
    // The command for an undo has no limit.
    const same = command[1] === 'undo' ? { ...stopped, spec: {} } : stopped
    const run = await this.#follow({ ...same, uncordons: true }, { ...advice, spec: {} })
    if (spec || workflow || command[0] === 'noderoll') {
      world.isRolling = true
      const { type, said } = await this.#execute(withFields(specOf(world.story, run, this.#fromInit), spec))
      world.isRolling = false
      world.trace(`= ${type}: ${said}`)
      world.moments.emit('run 0 ends')
    }
    await sleep(OLD_SECONDS * 1000)
    return harms.close()
  }

  /** Does what a remedy says, and returns the run with the fields that it names. */
  async #follow(run: Run, remedy: Remedy): Promise<Run> {
    this.#world.trace(`* the user follows the advice: ${remedy.text}`)
    const { command, further = [] } = remedy
    if (command?.[1] === 'undo') return { ...run, spec: { ...run.spec, undo: true } }
    if (command?.[1] === 'accept') await this.#accept(command[3])
    else if (command && command[0] !== 'noderoll')
      for (const [program, ...words] of [command, ...further])
        await (program === 'sleep' ? sleep(Number(words[0]) * 1000) : kubectl(this.#world, words))
    if (further.length > 0) await sleep(OLD_SECONDS * 1000)
    // The advice of version 0.12.0 has no command for this.
    if (run.uncordons && command?.[1] === 'cordon') await kubectl(this.#world, ['uncordon', ...command.slice(2)])
    return { ...run, spec: { ...run.spec, ...remedy.spec } }
  }

  async #accept(id: string | undefined): Promise<void> {
    this.execution = new Execution(() => this.#worker, this.#world.trace)
    const request = { spec: TARGET, id, by: 'ops', reason: 'as advised' }
    this.#givenUp = (await CancellationScope.nonCancellable(() => acceptFailure(request))).goingDown ?? []
  }

  #plan(run: Run): Promise<End['planBefore']> {
    this.execution = new Execution(() => this.#worker, this.#world.trace)
    return CancellationScope.nonCancellable(() =>
      planRollout(asPayload(specOf(this.#world.story, run, this.#fromInit))),
    )
  }

  async #lookAfter(run: Run): Promise<Pick<End, 'statusAfter' | 'planAfter'>> {
    const planAfter = await this.#plan(run)
    const { cluster, kubernetes, machines } = specOf(this.#world.story, run, this.#fromInit) as typeof TARGET
    this.execution = new Execution(() => this.#worker, this.#world.trace)
    const status = CancellationScope.nonCancellable(() => clusterStatus({ cluster, kubernetes, machines }))
    return { planAfter, statusAfter: await status }
  }

  async #prepare({ first, pause = 400 }: Run): Promise<void> {
    const { faults, kubelets, story, trace } = this.#world
    if (first) trace(`* the user tries a ${first}`)
    if (first === 'repair') faults.repair()
    if (first === 'restart') this.#world.app(story.bad?.app).restart()
    const quiet = Math.max(0, pause - 2 * REPORTED_SECONDS)
    for (const [at, part] of [(pause - quiet) / 2, quiet, (pause - quiet) / 2].entries()) {
      kubelets.isQuiet = at === 1
      kubelets.syncAll()
      await sleep(part * 1000)
    }
  }

  async #roll(run: Run, before: readonly Count[], last: End | undefined, downApps: DownApps): Promise<End> {
    const planBefore = run.plansFirst ? await this.#plan(run) : undefined
    const [world, began] = [this.#world, seconds()]
    const readyBefore = Object.fromEntries([...world.apps.values()].map(({ name, ready }) => [name, ready]))
    const witness = new Witness(world, run.spec?.undo, { ...world.story.spec, ...run.spec } as Acceptance)
    const newOutages = new NewOutages(world)
    let atFailure: Count[] | undefined
    this.#beforeMove = () => {
      atFailure ??= censusOf(world, before)
    }
    const readableLogs = new Set<string>()
    listenForCrashes(async (pods) => {
      const exists = (name: string) => world.kubelets.pods.some((pod) => name.endsWith(`/${pod.name}`))
      for (const { pod } of pods) if (exists(pod)) readableLogs.add(pod)
    })
    world.isRolling = true
    const told = await this.#execute(specOf(world.story, run, this.#fromInit))
    world.isRolling = false
    witness.close()
    newOutages.close()
    world.trace(`= ${told.type}: ${told.said}`)
    const counts = censusOf(world, before)
    const stops = world.stops.splice(0)
    const state = {
      account: accountOf(told.result),
      stopped: stops.map(({ name }) => name),
      cordonedAtStops: stops.map(({ cordoned }) => cordoned),
      changed: world.changed,
      cordoned: world.cordoned,
      tainted: world.tainted,
      notifications: Execution.current.notifications,
      givenUp: this.#givenUp,
      readableLogs: [...readableLogs],
      testPods: (await world.api.list('/api/v1/pods?labelSelector=noderoll.io/test-pod')).length,
      finishedPods: world.kubelets.pods.filter(({ object }) => isFinished(object)).map(({ name }) => name),
      ready: Object.fromEntries(counts.map(({ app }) => [app.name, app.ready])),
      fewest: witness.fewest,
      readyBefore,
      crashOutages: witness.crashOutages.lengths,
      moves: witness.moves,
      rescues: world.rescues.splice(0),
      downSeconds: witness.downSeconds,
      hasMetPod: world.faults.hasChangeShown || counts.some(({ hurt }) => hurt.length > 0),
      seconds: Math.round(seconds() - began),
    }
    const judged = await judge({
      ...told,
      ...state,
      world,
      run,
      counts: atFailure ?? counts,
      witness,
      newOutages,
      downApps,
    })
    const end = { ...told, ...state, planBefore, ...judged, retryMachines: retryMachinesOf(last, run, state) }
    const left = judged.verdict === AT_BAD_CHANGE ? leftAtStop(counts, world) : []
    return { ...end, harms: [...witness.harms.found, ...left, ...spreadByRetry(end)] }
  }

  async #execute(spec: object): Promise<Pick<End, 'type' | 'said' | 'plan' | 'progress' | 'result' | 'remedies'>> {
    this.execution = new Execution(() => this.#worker, this.#world.trace)
    const plan = () => this.execution?.send('plan') as End['plan']
    const run = () => CancellationScope.nonCancellable(() => orIncomplete(currentRollout(asPayload(spec))))
    const ofNewRun = new Promise<RolloutResult>((resolve) => {
      this.#afterReset = () => resolve(run())
    })
    try {
      const result = asPayload(await Promise.race([run(), ofNewRun]))
      const progress = this.execution.send('progress') as End['progress']
      const remedies = result.applications?.remedies ?? []
      return { type: typeOf(result), said: result.warnings.join('\n'), plan: plan(), progress, result, remedies }
    } catch (error) {
      if (!(error instanceof ApplicationFailure)) throw error
      const result = asPayload(error.details?.[0] as RolloutResult | undefined)
      const remedies = rescueFirst(result?.applications, failedOf(error, 'the rollout').remedies ?? [])
      return { type: error.type ?? '', said: error.message, plan: plan(), result, remedies }
    } finally {
      this.execution = undefined
    }
  }
}

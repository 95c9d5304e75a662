// Runs in the thread with the virtual clock. Tests use player.ts.

import { ApplicationFailure } from '@temporalio/common'
import type { RolloutResult } from '../../src/api/results.js'
import { currentRollout } from '../../src/workflows/cluster-rollout.js'
import { type Count, censusOf } from './judge/census.js'
import { BLOCKED, judge } from './judge/judge.js'
import { Witness } from './judge/witness.js'
import type { End, Played, Run, Story } from './story.js'
import { resetClock, runUntil, seconds, sleep } from './virtual/clock.js'
import { asPayload, Execution, type StoryWorker } from './virtual/execution.js'
import { CancellationScope } from './virtual/sdk.js'
import { startWorker } from './worker/worker.js'
import { type Controls, scheduleLife } from './world/life.js'
import { START_SECONDS, World } from './world/world.js'

/** Damage from this long before the first rollout is old. */
const OLD_SECONDS = 100
/** In a longer pause, the kubelets report only at its ends. */
const REPORTED_SECONDS = 900

export function play(story: Story): Promise<Played> {
  resetClock(story.isExact === true)
  const user = new User(new World(story))
  return runUntil(user.runAll(), () => user.execution?.wake() ?? false)
}

/** The person who starts the rollouts of a story. */
class User implements Controls {
  execution: Execution | undefined
  readonly #world: World
  #worker: StoryWorker

  constructor(world: World) {
    this.#world = world
    this.#worker = startWorker(world)
  }

  cancel(now: boolean): void {
    this.execution?.send('cancel', { now })
  }

  loseWorker(): void {
    for (const lose of this.#worker.whenLost) lose()
    this.#worker = startWorker(this.#world)
  }

  async runAll(): Promise<Played> {
    const world = this.#world
    await world.build()
    scheduleLife(world, this)
    await sleep((START_SECONDS - OLD_SECONDS - seconds()) * 1000)
    const before = censusOf(world)
    await sleep(OLD_SECONDS * 1000)
    const ends: End[] = []
    for (const run of world.story.runs ?? [{}]) {
      const last = ends.at(-1)
      if (last?.verdict === BLOCKED) break
      if (run.onlyAfter && run.onlyAfter !== (last?.type === 'done' ? 'done' : 'stop')) continue
      if (run.spec?.undo && world.changed.length === 0) continue
      if (last !== undefined) await this.#prepare(run)
      ends.push(await this.#roll(run, before))
      world.moments.emit(`run ${ends.length} ends`)
    }
    return { ends, timeline: world.timeline }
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

  async #roll(run: Run, before: readonly Count[]): Promise<End> {
    const [world, began] = [this.#world, seconds()]
    const witness = new Witness(world, run.spec?.undo)
    const told = await this.#execute(specOf(world.story, run))
    witness.close()
    world.trace(`= ${told.type}: ${told.said}`)
    const counts = censusOf(world, before)
    const state = {
      changed: world.changed,
      cordoned: world.cordoned,
      ready: Object.fromEntries(counts.map(({ app }) => [app.name, app.ready])),
      fewest: witness.fewest,
      hasMetPod: world.faults.hasChangeShown || counts.some(({ hurt }) => hurt.length > 0),
      seconds: Math.round(seconds() - began),
    }
    return { ...told, ...state, ...(await judge({ ...told, world, run, counts, witness })) }
  }

  async #execute(spec: object): Promise<Pick<End, 'type' | 'said' | 'plan' | 'result'>> {
    const execution = new Execution(() => this.#worker, this.#world.trace)
    const plan = () => execution.send('plan') as End['plan']
    this.execution = execution
    try {
      const result = asPayload(await CancellationScope.nonCancellable(() => currentRollout(asPayload(spec))))
      return { type: result.outcome, said: result.warnings.join('\n'), plan: plan(), result }
    } catch (error) {
      if (!(error instanceof ApplicationFailure)) throw error
      const result = asPayload(error.details?.[0] as RolloutResult | undefined)
      return { type: error.type ?? '', said: error.message, plan: plan(), result }
    } finally {
      this.execution = undefined
    }
  }
}

function specOf({ atOnce = 1, spec }: Story, run: Run): object {
  const worker = { offering: 'large', maxUnavailable: atOnce, select: { labels: { pool: 'worker' } } }
  const target = { cluster: 'lab', kubernetes: { kubeconfig: '/unused' }, machines: { provider: 'simulated' } }
  return { ...target, rollout: true, pools: { worker }, ...spec, ...run.spec }
}

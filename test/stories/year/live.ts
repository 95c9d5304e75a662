// Runs in the thread with the virtual clock.

import { ApplicationFailure } from '@temporalio/common'
import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { currentRollout } from '../../../src/workflows/cluster-rollout.ts'
import { CLUSTER, type Spec, writtenByInit, writtenForHosts } from '../init.ts'
import { nodeStatesOf } from '../judge/node-states.ts'
import { orIncomplete, typeOf } from '../spec.ts'
import { cancel, later, resetClock, runUntil, seconds, sleep } from '../virtual/clock.ts'
import { asPayload, Execution } from '../virtual/execution.ts'
import { CancellationScope } from '../virtual/sdk.ts'
import { kubernetesOf } from '../worker/cluster.ts'
import { startWorker } from '../worker/worker.ts'
import { applicationsOn, evictAll } from '../world/autoscalers.ts'
import { Machine } from '../world/machine.ts'
import { START_SECONDS, World } from '../world/world.ts'
import type { After, Step, Year } from './step.ts'

const RECORD = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const PAUSE_MS = 300_000
const LOOK_MS = 120_000
const EVICTIONS = { rounds: 60, pauseMs: 5_000 }
const COUNT_SECONDS = 10
const JOBS = { run: {}, undo: { undo: true }, reboot: { reboot: true } }

type Told = Pick<After, 'type' | 'said' | 'spec'>

export function live(year: Year): Promise<After[]> {
  resetClock(false)
  const owner = new Owner(year)
  return runUntil(owner.doAll(), () => owner.execution?.wake() ?? false)
}

/** The person who looks after the cluster. */
class Owner {
  execution: Execution | undefined
  readonly #year: Year
  readonly #world: World
  readonly #approvals = new Map<string, number>()
  readonly #down = new Map<string, number>()
  #spec: Spec = {}
  #isPatching = false

  constructor(year: Year) {
    const { sizes, control, bad, apps = [{ name: 'web', replicas: 3 }] } = year
    this.#year = year
    this.#world = new World({ nodes: sizes.length, control, apps, bad })
  }

  async doAll(): Promise<After[]> {
    const world = this.#world
    await world.build(this.#year.sizes)
    await sleep((START_SECONDS - seconds()) * 1000)
    const count = (): void => {
      for (const { name, ready } of world.apps.values())
        if (ready === 0) this.#down.set(name, (this.#down.get(name) ?? 0) + COUNT_SECONDS)
    }
    later(count, COUNT_SECONDS * 1000, COUNT_SECONDS * 1000)
    const all = [this.#after({ type: '', said: '' }, seconds())]
    for (const step of this.#year.steps) {
      const began = seconds()
      this.#approvals.clear()
      this.#down.clear()
      this.#isPatching = step.do === 'patch'
      all.push(this.#after((await this.#do(step)) ?? { type: '', said: '' }, began))
      await sleep(PAUSE_MS)
    }
    return all
  }

  #after(told: Told, began: number): After {
    const machines = [...this.#world.machines.values()].sort((a, b) => a.name.localeCompare(b.name, 'en'))
    const stateOf = ({ id, offering: size, rootDiskGiB: disk, isControl, isPatched }: Machine) => ({
      id,
      size,
      disk,
      isControl,
      isPatched,
    })
    return {
      ...told,
      machines: Object.fromEntries(machines.map((one) => [one.name, stateOf(one)])),
      sizes: machines.map(({ offering }) => offering).join(' '),
      disks: machines.map(({ rootDiskGiB }) => rootDiskGiB).join(' '),
      approvals: [...this.#approvals.values()],
      downSeconds: Math.max(0, ...this.#down.values()),
      timeline: this.#world.timeline.splice(0),
      stopped: this.#world.stops.splice(0).map(({ name }) => name),
      cordoned: nodeStatesOf(this.#world).cordoned,
      used: machines.flatMap((one) => (applicationsOn(this.#world, one).length > 0 ? one.name : [])),
      seconds: Math.round(seconds() - began),
    }
  }

  async #do(step: Step): Promise<Told | undefined> {
    const world = this.#world
    switch (step.do) {
      case 'init':
        return this.#init().catch((error) => ({ type: 'init failed', said: String(error) }))
      case 'resize':
        this.#spec = JSON.parse(JSON.stringify(this.#spec).replaceAll(`"${step.from}"`, `"${step.to}"`))
        return this.#roll({ ...this.#spec, ...step.fields })
      case 'grow disks': {
        const pools = Object.entries(this.#spec.pools ?? {}).map(([name, one]) => [
          name,
          { ...one, rootDiskGiB: step.to },
        ])
        this.#spec = { ...this.#spec, pools: Object.fromEntries(pools) }
        return this.#roll({ ...this.#spec, ...step.fields })
      }
      case 'run':
      case 'undo':
      case 'reboot':
        return this.#roll({ ...this.#spec, ...JOBS[step.do], ...step.fields })
      case 'patch':
        for (const machine of world.machines.values()) machine.isPatched = false
        return this.#roll({ ...(await writtenForHosts(world)), task: { name: 'patch' }, ...step.fields })
      case 'reboot hosts':
        return this.#roll({ ...(await writtenForHosts(world)), reboot: true, ...step.fields })
      case 'spec':
        return this.#roll({ ...CLUSTER, machines: { provider: 'simulated' }, rollout: true, ...step.fields })
      case 'cancel': {
        const stop = world.moments.subscribe(
          (moment) => moment === `${step.node} stops` && this.execution?.send('cancel', {}),
        )
        return this.#do({ do: 'spec', fields: step.fields }).finally(stop)
      }
      case 'drain':
        if (!('drainRecords' in kubernetesOf(world))) return this.#drainByHand(world.machine(step.node))
        return this.#roll({ ...CLUSTER, drainNodes: { names: [step.node] } })
      case 'uncordon':
        return void (await world.machine(step.node).setCordon(false))
      case 'repair':
        return void world.faults.repair()
      case 'add':
        return void world.machines.set(step.node, new Machine(world, step.node, step.size))
      case 'resize by hand':
        return void (await Object.assign(world.machine(step.node), { offering: step.size }).start())
      case 'kill':
        return void world.machine(step.node).fallSilent()
      case 'remove':
        return void (await this.#remove(step.node))
      case 'rename': {
        const { id, offering } = await this.#remove(step.node)
        return void world.machines.set(step.to, new Machine(world, step.to, offering, id))
      }
      case 'forget':
        return void (await this.#forget(step.field))
    }
  }

  async #init(): Promise<Told> {
    const { spec, warnings } = await writtenByInit(this.#world)
    this.#spec = spec
    return { type: '', said: warnings.join('\n'), spec }
  }

  /** Approves each stage that asks for it. */
  #look(): void {
    const { stage } = (this.execution?.send('progress') as Progress | undefined)?.hold ?? {}
    if (stage === undefined || this.#approvals.has(stage)) return
    const { machines, stops } = this.#world
    const isChanged = (one: Machine) => (this.#isPatching ? one.isPatched : stops.some(({ name }) => name === one.name))
    this.#approvals.set(stage, [...machines.values()].filter((one) => !one.isControl && isChanged(one)).length)
    this.execution?.send('approve', { stage, by: 'owner' })
  }

  async #roll(spec: Spec): Promise<Told> {
    const worker = startWorker(this.#world)
    this.execution = new Execution(() => worker, this.#world.trace)
    const looks = later(() => this.#look(), LOOK_MS, LOOK_MS)
    try {
      const result = await CancellationScope.nonCancellable(() => orIncomplete(currentRollout(asPayload(spec))))
      return { type: typeOf(result), said: result.warnings.join('\n'), spec }
    } catch (error) {
      if (!(error instanceof ApplicationFailure)) throw error
      return { type: error.type ?? '', said: error.message, spec }
    } finally {
      cancel(looks)
      this.execution = undefined
      this.#world.moments.emit('run 1 ends')
    }
  }

  async #drainByHand(machine: Machine): Promise<undefined> {
    await machine.setCordon(true)
    for (let round = 0; round < EVICTIONS.rounds && applicationsOn(this.#world, machine).length > 0; round++) {
      await evictAll(this.#world, machine)
      await sleep(EVICTIONS.pauseMs)
    }
  }

  async #remove(name: string): Promise<Machine> {
    const [{ kubelets, store, machines }, machine] = [this.#world, this.#world.machine(name)]
    await machine.setCordon(true)
    for (const pod of kubelets.on(machine)) pod.delete()
    await sleep(PAUSE_MS)
    const node = store.find(NODES, '', name)
    if (node) store.remove(NODES, node)
    machines.delete(name)
    return machine
  }

  async #forget(field: string): Promise<void> {
    const { api } = this.#world
    const without = (text: string): string =>
      /^[[{]/.test(text) ? JSON.stringify(JSON.parse(text), (key, value) => (key === field ? undefined : value)) : text
    const entries = Object.entries<string>((await api.call('GET', RECORD)).body.data)
    await api.call('PATCH', RECORD, { data: Object.fromEntries(entries.map(([key, text]) => [key, without(text)])) })
  }
}

import { run } from '../../../scripts/cache.mjs'
import { sayEnd } from '../open-change/ends.ts'
import { waitUntil } from '../wait.ts'
import { podsOf } from './batch-pods.ts'
import type { RolloutBed, RolloutEnd } from './rollout-bed.ts'
import { serving } from './workloads.ts'

export const RESIZE = { pools: { worker: { offering: 'large' } }, batchTimeout: '5m', drain: { timeout: '40s' } }

export function hardSpread(app: string, topologyKey: string): object {
  const rule = { maxSkew: 1, topologyKey, whenUnsatisfiable: 'DoNotSchedule' }
  return { topologySpreadConstraints: [{ ...rule, labelSelector: { matchLabels: { app } } }] }
}

/** Scenes in which pods fail on changed nodes. */
export class Incidents {
  readonly #bed: RolloutBed

  constructor(bed: RolloutBed) {
    this.#bed = bed
  }

  /** Creates a workload whose first pods run on some of these nodes. */
  async run(kind: 'Deployment' | 'StatefulSet', app: string, on: readonly string[], spec: object = {}): Promise<void> {
    const containers = [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '200m', memory: '400Mi' } } }]
    const template = { metadata: { labels: { app } }, spec: { terminationGracePeriodSeconds: 0, containers, ...spec } }
    await this.onlyOn(on, async () => {
      await this.#bed.kube.api.ok('POST', `/apis/apps/v1/namespaces/default/${kind.toLowerCase()}s`, {
        metadata: { name: app },
        spec: { replicas: on.length, selector: { matchLabels: { app } }, template },
      })
      await this.untilServing(app, on.length)
    })
  }

  async onlyOn(open: readonly string[], act: () => Promise<unknown>): Promise<void> {
    const bed = this.#bed
    const closed = (await bed.nodes()).map(({ metadata }) => metadata.name).filter((name) => !open.includes(name))
    const setCordon = async (unschedulable: boolean) => {
      for (const name of closed) await bed.kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { unschedulable } })
      const tainted = async () => (await bed.nodes()).filter(({ spec }) => JSON.stringify(spec).includes('io/unsched'))
      await waitUntil(async () => (await tainted()).length === (unschedulable ? closed.length : 0), {
        for: 'the taints',
      })
    }
    await setCordon(true)
    await act()
    await setCordon(false)
  }

  async servesOn(app: string): Promise<string[]> {
    return (await serving(this.#bed.kube.api, app)).map(({ spec }) => spec.nodeName).sort()
  }

  async untilServing(app: string, count: number): Promise<void> {
    await waitUntil(async () => (await this.servesOn(app)).length === count, { for: `${count} Ready pods of ${app}` })
  }

  async uidsOf(app: string): Promise<unknown[]> {
    return (await podsOf(this.#bed.kube.api, app)).map(({ metadata }) => metadata.uid)
  }

  /** Runs the commands of the first rescue with the real kubectl. Returns their verbs. */
  async followRescue(end: RolloutEnd): Promise<unknown[]> {
    const { kube } = this.#bed
    const { command, further = [] } = (end.kind === 'failed' && end.result?.applications?.remedies?.[0]) || {}
    if (command?.[0] !== 'kubectl') throw new Error(`the first advice has no command of kubectl: ${sayEnd(end)}`)
    const login = ['--kubeconfig', await kube.kubeconfigFile('admin'), '--cache-dir', kube.access.folder]
    for (const [program = '', ...words] of [command, ...further])
      await (program === 'kubectl' ? run(kube.kubectl, [...login, ...words]) : run(program, words))
    return [command, ...further].flatMap(([program, verb]) => (program === 'kubectl' ? verb : []))
  }
}

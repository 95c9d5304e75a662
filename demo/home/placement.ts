import type { KubeApi } from '../../simulation/kube-api.ts'
import { NODES } from '../../test/support/operators/operator.ts'

export const WORKERS: readonly string[] = ['w-1', 'w-2', 'w-3', 'w-4']
const NOT_ITS_TURN = { key: 'simulation.noderoll.io/not-its-turn', effect: 'PreferNoSchedule' }

/** Gives new pods to the worker nodes in turn. The scheduler alone breaks ties differently in each run. */
export class Placement {
  readonly #api: KubeApi
  readonly #queue = [...WORKERS]

  constructor(api: KubeApi) {
    this.#api = api
  }

  async prepareFor(pods: number): Promise<void> {
    const next = this.#queue.splice(0, pods)
    this.#queue.push(...next)
    for (const node of WORKERS) {
      await this.#api.ok('PATCH', `${NODES}/${node}`, { spec: { taints: next.includes(node) ? null : [NOT_ITS_TURN] } })
    }
  }

  end(): Promise<void> {
    return this.prepareFor(WORKERS.length)
  }
}

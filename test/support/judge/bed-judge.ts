import { activityInfo } from '@temporalio/activity'
import { Client, type WorkflowHandle } from '@temporalio/client'
import type { SimulatedCluster } from '../../../simulation/cluster.ts'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { Judge, type Witness } from './judge.ts'
import { readWorld, type World } from './world.ts'

interface Bed {
  readonly kube: { readonly api: KubeApi }
  readonly cluster: SimulatedCluster | undefined
  readonly client: Client
}

const ROLLOUT = 'clusterRollout'

export function worldOf({ kube, cluster }: Bed, limitMs?: number): Promise<World> {
  return readWorld(kube.api, cluster?.cloud.machinesOf(cluster.name) ?? [], limitMs)
}

/** Gives each test of a bed its own judge, and tells that judge about the rollouts. */
export class BedJudge {
  readonly #bed: Bed
  #judge = this.#newJudge()

  constructor(bed: Bed) {
    this.#bed = bed
  }

  excuse(names: string | readonly string[], reason: string): void {
    if (reason === '') throw new Error(`say why the test breaks ${names}`)
    for (const name of [names].flat()) this.#judge.excuse(name)
  }

  hear(witness: Witness): void {
    this.#judge.hear(witness)
  }

  /** Starts a workflow with `start`, and follows it if it is a rollout. */
  async watchStart(type: string, client: Client, start: () => ReturnType<Client['workflow']['start']>) {
    if (type !== ROLLOUT) return start()
    await this.#judge.beforeRollout()
    const handle = await start()
    await this.#judge.follow(client, handle.workflowId, handle.firstExecutionRunId)
    return handle
  }

  /** Runs before each activity. So the judge also finds the rollouts that a command or a Schedule has started. */
  async watchActivity(): Promise<void> {
    const { workflowType, workflowExecution, namespace } = activityInfo()
    if (workflowType !== ROLLOUT || !workflowExecution || this.#judge.knows(workflowExecution.runId)) return
    const client = new Client({ connection: this.#bed.client.connection, namespace })
    await this.#judge.follow(client, workflowExecution.workflowId, workflowExecution.runId)
  }

  async untilSeen(handle: WorkflowHandle): Promise<void> {
    await this.#judge.untilSeen(this.#bed.client, handle)
  }

  /** Ends the test for the judge. Returns an error if a rollout was done although it had broken something. */
  async verdict(): Promise<Error | null> {
    const objections = await this.#judge.objections()
    this.#judge = this.#newJudge()
    if (objections.length === 0) return null
    const advice = 'If the test breaks this on purpose, call bed.breaksOnPurpose(name, reason)'
    return new Error(`a rollout was done, but ${objections.join('; ')}. ${advice}`)
  }

  #newJudge(): Judge {
    return new Judge((limitMs) => worldOf(this.#bed, limitMs))
  }
}

import type { WorkflowHandle } from '@temporalio/client'
import { afterEach } from 'vitest'
import {
  type SimulatedEvent,
  SimulatedScheduledEvents,
  TERMINATE_NOTIFICATION,
} from '../../../simulation/arm/scheduled-events.ts'
import type { NoticeSettings } from '../../../src/api/notices.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'
import { ScaleSetBed } from '../azure/scale-set-bed.ts'
import { PODS, runWorkload, type WorkloadOptions } from '../rollout/batch-pods.ts'
import { type LocalWorker, startLocalWorker } from '../rollout/local-worker.ts'
import { CLUSTER, type RolloutBed, type RolloutEnd } from '../rollout/rollout-bed.ts'
import { waitUntil } from '../wait.ts'
import { Agents, noticeSettings } from './agents.ts'

/** The instance that most tests interrupt. */
export const VM = 'workers_1'

/** A scale set of two instances with Scheduled Events. Create it inside `describeRollout`. */
export class NoticeBed extends ScaleSetBed {
  events!: SimulatedScheduledEvents
  agents!: Agents
  /** The Node of `VM`. */
  nodeName = ''
  /** For each approval, the pods that were on the node when Azure received it. */
  podsAtApprovals: string[][] = []
  #worker: LocalWorker | null = null
  #nodes: NodeRecord[] = []
  #cluster = CLUSTER

  constructor(bed: RolloutBed) {
    super(bed)
    afterEach(async () => {
      await this.agents?.stop()
      await bed.workflows.terminate()
      await this.stopWorker()
      await this.events?.close()
      this.#cluster = CLUSTER
    })
  }

  async startAzure(control = 0): Promise<void> {
    const workers = { capacity: 2, properties: TERMINATE_NOTIFICATION }
    await this.startScaleSets({ workers }, { control, delays: { terminateMs: 900_000 } })
    this.events = await SimulatedScheduledEvents.start(this.arm)
    this.agents = new Agents(this.events, this.bed.kube.accessOf('admin'))
    this.nodeName = this.events.nodeOf(VM)
    this.#nodes = (await this.bed.nodes()).map(readNode)
    this.podsAtApprovals = []
    this.events.beforeApproval = async ({ vms: [vm = ''] }) => {
      this.podsAtApprovals.push(await this.pods(this.events.nodeOf(vm)))
    }
  }

  /** Starts Azure, the pod `web` and the agent on `VM`, and a worker. */
  async start(web: Partial<WorkloadOptions> = {}, settings: object = {}): Promise<void> {
    await this.startAzure()
    await this.deploy('web', web)
    await this.agents.start(VM)
    await this.startWorker(settings)
  }

  deploy(app: string, options: Partial<WorkloadOptions> = {}): Promise<void> {
    return runWorkload(this.bed.kube.api, 'Deployment', app, { on: this.nodeName, ...options })
  }

  settings(changes: object = {}): NoticeSettings[] {
    const { machines: _, ...target } = this.bed.target()
    return noticeSettings({ ...target, verify: { settle: 0 }, ...changes })
  }

  async startWorker(changes: object = {}): Promise<void> {
    if ('cluster' in changes) this.#cluster = String(changes.cluster)
    const { address, namespace, taskQueue, access } = this.bed
    const more = { notices: this.settings(changes), beforeStep: () => this.bed.beforeStep }
    this.#worker = await startLocalWorker({ address, namespace, taskQueue, access, ...more })
  }

  async stopWorker(): Promise<void> {
    await this.#worker?.stop()
    this.#worker = null
  }

  async node(name = this.nodeName): Promise<NodeRecord> {
    return readNode(await this.bed.node(name))
  }

  /** Returns the apps of the pods on a node. */
  async pods(node = this.nodeName): Promise<string[]> {
    const pods = await this.bed.kube.api.list(`${PODS}?fieldSelector=spec.nodeName%3D${node}`)
    return pods.map(({ metadata }) => metadata.labels?.app ?? '').sort()
  }

  /** Waits until a worker has started the workflow of this event. */
  async workflowOf({ id }: Pick<SimulatedEvent, 'id'>, node = this.nodeName): Promise<WorkflowHandle> {
    const uid = this.#nodes.find(({ name }) => name === node)?.uid.slice(0, 8)
    const handle = this.bed.client.workflow.getHandle(`noderoll-notice/${this.#cluster}/${node}/${id}/${uid}`)
    await waitUntil(() => handle.describe(), { for: handle.workflowId })
    await this.bed.workflows.add(this.bed.client, handle.workflowId)
    return handle
  }

  async untilStep(event: SimulatedEvent, activity: string, node = this.nodeName): Promise<void> {
    const handle = await this.workflowOf(event, node)
    const current = async () => (await handle.describe()).raw.pendingActivities?.[0]?.activityType?.name
    await waitUntil(async () => (await current()) === activity, { for: activity })
  }

  async untilStarted(event: SimulatedEvent): Promise<void> {
    await waitUntil(() => event.status === 'Started', { for: `the start of the ${event.type}` })
  }

  /** Waits until a single agent has read the events once more, and has done all that follows from them. */
  async untilAgentHasActed(): Promise<void> {
    const wanted = this.events.reads + 2
    await waitUntil(() => this.events.reads >= wanted, { for: 'two reads of the events' })
  }

  /** Evicts `VM` as a Spot VM, and lets its Node go silent. Returns the workflow of the notice. */
  async evict(): Promise<WorkflowHandle> {
    const event = this.events.raise('Preempt', [VM])
    const handle = await this.workflowOf(event)
    await this.untilStarted(event)
    await waitUntil(async () => (await this.node()).ready !== 'ready', { for: 'the shutdown' })
    // The node lifecycle controller does this after its grace period.
    const others = (await this.bed.node(this.nodeName)).status.conditions.filter(({ type }) => type !== 'Ready')
    const conditions = [...others, { type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown' }]
    await this.bed.kube.api.ok('PATCH', `/api/v1/nodes/${this.nodeName}/status`, { status: { conditions } })
    return handle
  }

  /** Ends or cancels an event, and returns how its workflow ended. */
  async end(event: SimulatedEvent, node = this.nodeName): Promise<RolloutEnd> {
    const handle = await this.workflowOf(event, node)
    this.events.end(event)
    return this.bed.endOf(handle)
  }
}

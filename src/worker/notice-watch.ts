import { Client, WorkflowExecutionAlreadyStartedError, WorkflowNotFoundError } from '@temporalio/client'
import { type NativeConnection, Runtime, type WorkerPlugin } from '@temporalio/worker'
import { pause } from '../activities/run/wait.ts'
import type { NoticeJob, NoticeSettings } from '../api/notices.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import type { NodeRecord } from '../core/model/node.ts'
import { endpointsOfNotify } from '../core/monitoring/notification.ts'
import { type LastRun, type NoticeWork, needsRun, noticeWork } from '../core/notices/notice-state.ts'
import { inMarkdown } from '../core/text/printable.ts'
import type { Cluster } from '../ports/cluster.ts'
import type { World } from '../ports/connections.ts'
import { answerWithin, type Deadline } from '../ports/deadline.ts'
import { inParallel } from '../ports/in-parallel.ts'
import { sayProblems } from '../spec/say-problems.ts'

/** Minimum pause between two scans, because the nodes of a large cluster change all the time. */
const REST_MS = 100
const RETRY_MS = 2_000
/** The pause before the worker checks the workflow of an unchanged notice again. */
const RECHECK_MS = 60_000
const LIST_MS = 120_000
const START_MS = 10_000
const STARTS_AT_ONCE = 20

interface Queue {
  readonly connection: NativeConnection
  readonly namespace: string
  readonly taskQueue: string
}

interface Watched {
  readonly settings: NoticeSettings
  readonly cluster: Cluster
  readonly client: Client
  readonly taskQueue: string
}

/** Starts a workflow for each notice while the worker runs. Every worker does this: the ids remove duplicates. */
export async function noticeWatch(world: World, queue: Queue, all: readonly NoticeSettings[]): Promise<WorkerPlugin> {
  const { connection, namespace, taskQueue } = queue
  const watched: Watched[] = []
  for (const settings of all) {
    const problems = world.endpoints.check(endpointsOfNotify(settings.notify))
    if (problems.length > 0) throw notValid(sayProblems(problems))
    const { cluster } = await world.connect(settings.target).catch((cause: Error) => {
      throw notValid(cause.message)
    })
    watched.push({ settings, cluster, taskQueue, client: new Client({ connection, namespace }) })
  }
  return {
    name: 'noderoll.notices',
    runWorker: (worker, next) => {
      const stopped = new AbortController()
      const watches = watched.map((one) => watch(one, stopped.signal))
      return next(worker).finally(() => {
        stopped.abort()
        return Promise.all(watches)
      })
    },
  }
}

function notValid(why: string): NoderollError {
  return new NoderollError('usage', `NODEROLL_NOTICES is not valid: ${why}`)
}

async function watch(watched: Watched, stopped: AbortSignal): Promise<void> {
  const { cluster, settings } = watched
  const checkedAtMs = new Map<string, number>()
  let warnedAtMs = Number.NEGATIVE_INFINITY
  let hasChanged = false
  let wake: () => void = () => undefined
  const nodes = cluster.watchRecentNodes(() => {
    hasChanged = true
    wake()
  })
  while (!stopped.aborted) {
    hasChanged = false
    await scan().catch(warn)
    if (!stopped.aborted) await pause(REST_MS, stopped)
    if (hasChanged || stopped.aborted) continue
    await pause(RETRY_MS, stopped, (now) => {
      wake = now
    })
  }
  nodes.close()

  async function scan(): Promise<void> {
    const found = (await answerWithin(LIST_MS, stopped, cluster.recentNodes)).flatMap((node) =>
      noticeWork(node).map((work) => ({ node, work, key: `${node.uid}/${work.notice.id}/${work.isCleanup}` })),
    )
    const keys = new Set(found.map(({ key }) => key))
    for (const [key, atMs] of checkedAtMs)
      if (!keys.has(key) || performance.now() - atMs > RECHECK_MS) checkedAtMs.delete(key)
    await inParallel(found, STARTS_AT_ONCE, async ({ node, work, key }) => {
      if (checkedAtMs.has(key)) return
      const starting = answerWithin(START_MS, stopped, (signal) => startIfNeeded(watched, node, work, signal))
      await starting.then(() => checkedAtMs.set(key, performance.now()), warn)
    })
  }

  function warn(error: unknown): void {
    if (stopped.aborted || performance.now() - warnedAtMs < RECHECK_MS) return
    warnedAtMs = performance.now()
    const fields = { cluster: settings.target.cluster, reason: String(error) }
    Runtime.instance().logger.warn('Could not start the workflows for notices; retrying', fields)
  }
}

async function startIfNeeded(watched: Watched, node: NodeRecord, work: NoticeWork, signal: Deadline): Promise<void> {
  const { client, settings, taskQueue } = watched
  const { cluster } = settings.target
  const { id, type } = work.notice
  const workflowId = `noderoll-notice/${cluster}/${node.name}/${id}/${node.uid.slice(0, 8)}`
  const last = await lastRun(client, workflowId)
  if (!needsRun(work, last)) return
  // The cached node can be older than the end of the last run.
  const now = last === 'none' ? node : await watched.cluster.node(node.name, signal)
  if (now?.uid !== node.uid) return
  if (!noticeWork(now).some((one) => one.notice.id === id && one.isCleanup === work.isCleanup)) return
  const job: NoticeJob = { ...settings, ...work, nodeName: node.name, nodeUid: node.uid }
  try {
    await client.workflow.start('nodeNotice', {
      taskQueue,
      workflowId,
      args: [job],
      workflowIdReusePolicy: last === 'none' ? 'REJECT_DUPLICATE' : 'ALLOW_DUPLICATE',
      memo: { cluster, node: node.name, type },
      staticSummary: inMarkdown(`${type} of ${node.name} in ${cluster}`),
    })
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error
  }
}

async function lastRun(client: Client, workflowId: string): Promise<LastRun> {
  try {
    const { name } = (await client.workflow.getHandle(workflowId).describe()).status
    if (name === 'RUNNING') return 'running'
    return name === 'COMPLETED' ? 'completed' : 'broken'
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return 'none'
    throw error
  }
}

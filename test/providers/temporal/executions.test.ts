import { randomUUID } from 'node:crypto'
import { Client, Connection } from '@temporalio/client'
import { NativeConnection } from '@temporalio/worker'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { Executions } from '../../../src/ports/executions.ts'
import { temporalExecutions, workerIdentity, workersIn } from '../../../src/providers/temporal/executions.ts'
import { deadline } from '../../support/deadline.ts'
import { portError } from '../../support/kubernetes/bed.ts'
import { realTemporal } from '../../support/run/parts.ts'
import '../../support/temporal/quiet-runtime.ts'
import { TemporalProxy } from '../../support/temporal/temporal-proxy.ts'
import { waitUntil } from '../../support/wait.ts'

/** The value of `COMMAND_TYPE_CONTINUE_AS_NEW_WORKFLOW_EXECUTION` in Temporal's API. */
const CONTINUE_AS_NEW = 10

let temporal: Awaited<ReturnType<typeof realTemporal>>
let connection: Connection
let client: Client
let workflowId: string
const open: Connection[] = []

beforeAll(async () => {
  temporal = await realTemporal()
  connection = await Connection.connect({ address: temporal.address })
  client = new Client({ connection, namespace: temporal.namespace })
})
beforeEach(() => {
  workflowId = `cluster-rollout/${randomUUID()}`
})
afterAll(async () => {
  for (const one of [connection, ...open]) await one?.close()
})

/** Functions that change the server's responses before the client reads them. */
interface Changes {
  description?(info: { firstRunId?: string | null; status?: number | null }): object | null
  firstEvent?(started: { firstExecutionRunId?: string | null }): void
}

/** Connects to the test's Temporal server. `description` and `firstEvent` change the responses of the server. */
async function asking({ description, firstEvent }: Changes): Promise<Executions> {
  const own = await Connection.connect({ address: temporal.address })
  open.push(own)
  const { workflowService } = own
  const { describeWorkflowExecution, getWorkflowExecutionHistory } = workflowService
  Object.assign(workflowService, {
    describeWorkflowExecution: async (asked: object) => {
      const answer = await describeWorkflowExecution(asked)
      const info = answer.workflowExecutionInfo
      return info && description ? { ...answer, workflowExecutionInfo: description(info) } : answer
    },
    getWorkflowExecutionHistory: async (asked: object) => {
      const answer = await getWorkflowExecutionHistory(asked)
      firstEvent?.(answer.history?.events?.[0]?.workflowExecutionStartedEventAttributes ?? {})
      return answer
    },
  })
  return await temporalExecutions(own, { ...temporal, taskQueue: 'none' }, [])
}

/**
 * Imitates a Temporal server from before August 2024, which does not send `firstRunId`. The client then reads an empty
 * string.
 */
const OLD: Changes = { description: (info) => ({ ...info, firstRunId: '' }) }

/** Starts a run that no worker processes, so that it stays open until the test ends it. */
async function begin(): Promise<string> {
  const handle = await client.workflow.start('clusterRollout', { workflowId, taskQueue: workflowId })
  return handle.firstExecutionRunId
}

async function continueAsNew(): Promise<void> {
  const queue = { namespace: temporal.namespace, taskQueue: { name: workflowId } }
  // If no task arrives before the poll ends, the response has an empty `taskToken`. In this case, poll again.
  const poll = async () => {
    const { taskToken } = await connection.withDeadline(Date.now() + 10_000, () =>
      connection.workflowService.pollWorkflowTaskQueue(queue),
    )
    return taskToken.length > 0 && taskToken
  }
  const taskToken = await waitUntil(poll, { for: 'a workflow task', timeoutMs: 60_000 })
  await connection.workflowService.respondWorkflowTaskCompleted({
    namespace: temporal.namespace,
    taskToken,
    commands: [
      {
        commandType: CONTINUE_AS_NEW,
        continueAsNewWorkflowExecutionCommandAttributes: {
          workflowType: { name: 'clusterRollout' },
          taskQueue: queue.taskQueue,
        },
      },
    ],
  })
}

const end = () => client.workflow.getHandle(workflowId).terminate()

function ask(executions: Executions, firstRunId: string, server = executions.server) {
  const holder = { server, namespace: executions.namespace, workflowId, firstRunId }
  return executions.chain(holder, deadline())
}

describe.each<[string, Changes]>([
  ['that returns the first run of a workflow', {}],
  ['that is too old to return the first run of a workflow', OLD],
])('the rollout state from a Temporal server %s', (_, change) => {
  it('CKS-24 is open during the first run of a rollout, and closed after the rollout has ended', async () => {
    const executions = await asking(change)
    const firstRunId = await begin()

    expect(await ask(executions, firstRunId)).toBe('open')

    await end()
    expect(await ask(executions, firstRunId)).toBe('closed')
  })

  it('CKS-24 is open after a rollout continued as new, and closed after the rollout has ended', async () => {
    const executions = await asking(change)
    const firstRunId = await begin()
    await continueAsNew()
    await continueAsNew()

    expect(await ask(executions, firstRunId)).toBe('open')

    await end()
    expect(await ask(executions, firstRunId)).toBe('closed')
  })

  it('CKS-24 is closed for an ended rollout while a new one has the same workflow id', async () => {
    const executions = await asking(change)
    const firstRunId = await begin()
    await end()
    const second = await begin()

    expect(await ask(executions, firstRunId)).toBe('closed')
    expect(await ask(executions, second)).toBe('open')
    await end()
  })

  it('CKS-24 is closed for a rollout that the server does not know', async () => {
    const executions = await asking(change)

    expect(await ask(executions, randomUUID())).toBe('closed')
  })
})

describe('a lock holder from another Temporal cluster', () => {
  it('CKS-24 is reported as open or closed if the namespace was replicated with its first run', async () => {
    const executions = await asking({})
    const firstRunId = await begin()
    await continueAsNew()

    expect(await ask(executions, firstRunId, 'before-the-failover')).toBe('open')

    await end()
    expect(await ask(executions, firstRunId, 'before-the-failover')).toBe('closed')
  })

  it('CKS-23 is reported as unknown if only the workflow id is known, not the first run', async () => {
    const executions = await asking({})
    await begin()
    await end()

    expect(await ask(executions, randomUUID(), 'another-server')).toBe('unknown')
    expect(await ask(executions, 'no-run-id', 'another-server')).toBe('unknown')
  })
})

describe('a worker with rights for its namespace only', () => {
  // Temporal's default authorizer refuses calls of the scope "cluster" (temporalio/temporal, common/api/metadata.go).
  const CLUSTER_CALLS = /^(GetClusterInfo|ListNamespaces|GetSearchAttributes)$/
  const DENIED = { code: 7, message: 'Request unauthorized.' }
  let proxy: TemporalProxy
  let native: NativeConnection
  beforeAll(async () => {
    proxy = await TemporalProxy.start(temporal.address)
    native = await NativeConnection.connect({ address: proxy.address })
  })
  beforeEach(() => proxy.answer(CLUSTER_CALLS, DENIED))
  afterAll(async () => {
    await native.close()
    await proxy.stop()
  })
  const WORKERS = {
    limited: () => temporalExecutions(native, { ...temporal, taskQueue: 'none' }, []),
    unlimited: () => asking({}),
  }

  it.each([
    ['limited', 'limited', 'closed'],
    ['unlimited', 'limited', 'closed'],
    ['limited', 'unlimited', 'unknown'],
  ] as const)(
    'CKS-24 the %s worker recognizes holders of the %s worker; a deleted one is %s',
    async (reads, writes, deleted) => {
      const reader = await WORKERS[reads]()
      const { server } = await WORKERS[writes]()
      const firstRunId = await begin()
      await continueAsNew()

      expect(await ask(reader, firstRunId, server)).toBe('open')

      await end()
      expect(await ask(reader, firstRunId, server)).toBe('closed')
      expect(await ask(reader, randomUUID(), server)).toBe(deleted)
    },
  )

  it('CKS-28 finds search attributes of the type Keyword without the operator service', async () => {
    const searchAttributes = { SomeKeyword: 2, SomeText: 1, SomeList: 7 }
    await connection.operatorService.addSearchAttributes({ namespace: temporal.namespace, searchAttributes })
    proxy.answer(/ListSearchAttributes/, DENIED)
    const finds = async (...names: string[]): Promise<boolean> =>
      (await temporalExecutions(native, { ...temporal, taskQueue: 'none' }, names)).searchAttributes

    await waitUntil(() => finds('SomeKeyword'), { for: 'the new search attribute' })
    for (const other of ['Missing', 'SomeText', 'SomeList'])
      expect(await finds('SomeKeyword', other), other).toBe(false)
  })

  it('names the missing right if it may not read its namespace either', async () => {
    proxy.answer(/GetClusterInfo|DescribeNamespace/, DENIED)

    await expect(WORKERS.limited()).rejects.toThrow('Allow the worker to read this namespace')
  })
})

it.each<[string, Record<string, number>, string[]]>([
  ['both workers poll', { a: 1_000, b: 990 }, ['a', 'b']],
  ['one worker stopped two minutes ago', { a: 1_000, b: 880 }, ['a']],
])('CKS-24 lists the running workers by the clock of the Temporal server: %s', (_, polls, expected) => {
  const pollers = Object.entries(polls).map(([node, seconds]) => ({
    identity: workerIdentity({ namespace: 'noderoll', pod: 'worker', node }),
    lastAccessTime: { seconds },
  }))

  expect(workersIn(pollers).map((place) => place?.node)).toEqual(expected)
})

it.each<[string, Changes]>([
  ['no data about the workflow', { description: () => null }],
  ['an unknown workflow status', { description: (info) => ({ ...info, status: 99 }) }],
  [
    'no first run of the workflow',
    {
      ...OLD,
      firstEvent: (started) => {
        started.firstExecutionRunId = ''
      },
    },
  ],
])('CKS-24 does not treat a rollout as ended if the Temporal server returns %s', async (_, change) => {
  const firstRunId = await begin()
  await continueAsNew()

  await expect(ask(await asking(change), firstRunId)).rejects.toEqual(
    portError('unreachable', /^the Temporal server did not report whether cluster-rollout\S+ is still running/),
  )
  await end()
})

import { NativeConnection } from '@temporalio/worker'
import { createActivities } from '../../../src/activities/create.ts'
import { SEARCH_ATTRIBUTES } from '../../../src/api/messages.ts'
import type { NoticeSettings } from '../../../src/api/notices.ts'
import type { Access } from '../../../src/core/access/access.ts'
import { temporalExecutions } from '../../../src/providers/temporal/executions.ts'
import { createWorker } from '../../../src/worker/create-worker.ts'
import { createWorld } from '../../../src/worker/world.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { TEST_ACCESS } from './access.ts'
import { answerAs } from './answer-as.ts'
import { expiringAt } from './expiry.ts'
import { beforeEachStep, type StepHook } from './step-hook.ts'

export interface LocalWorkerSettings {
  readonly address: string
  readonly namespace: string
  readonly taskQueue: string
  readonly access?: Access
  readonly notices?: readonly NoticeSettings[]
  /** The Temporal cluster id that the worker receives from the server. If null, it receives the real id. */
  readonly temporalClusterId?: string | null
  /** Returns the function to run before each activity, or null to run none. */
  readonly beforeStep?: () => StepHook | null
  /** If true, each activity begins without any cache, as on a new worker. */
  readonly forgets?: boolean
  readonly expiresAt?: () => RegExp | null
}

/** A worker in the process of the test. It needs less CPU time than a `WorkerProcess`, which must load all code again. */
export interface LocalWorker {
  stop(): Promise<void>
}

export async function startLocalWorker(settings: LocalWorkerSettings): Promise<LocalWorker> {
  const { address, namespace, taskQueue, access = TEST_ACCESS, temporalClusterId = null } = settings
  const { beforeStep = () => null, expiresAt = () => null } = settings
  const connection = await NativeConnection.connect({ address })
  if (temporalClusterId !== null) answerAs(connection, temporalClusterId)
  const worker = await createWorker({
    connection,
    namespace,
    taskQueue,
    address,
    access,
    workflowBundle: await workflowBundle(),
    notices: settings.notices,
    shutdownGraceSeconds: 1,
    // Run workflows in the main thread. This saves 0.2 s of CPU time for each worker.
    more: {
      ...(settings.forgets && { activities: await forgetfulActivities(connection, settings) }),
      debugMode: true,
      interceptors: { activity: [beforeEachStep(beforeStep), expiringAt(expiresAt)] },
    },
  })
  const running = worker.run()
  return {
    stop: async () => {
      worker.shutdown()
      await running
      await connection.close()
    },
  }
}

async function forgetfulActivities(connection: NativeConnection, settings: LocalWorkerSettings): Promise<object> {
  const executions = await temporalExecutions(
    connection,
    settings,
    Object.values(SEARCH_ATTRIBUTES).map(({ name }) => name),
  )
  const newWorld = () => createWorld(executions, settings.access ?? TEST_ACCESS)
  const onNewWorld =
    (name: string) =>
    async (...args: unknown[]) => {
      const world = newWorld()
      try {
        return await Reflect.get(createActivities(world), name)(...args)
      } finally {
        await world.close()
      }
    }
  return Object.fromEntries(Object.keys(createActivities(newWorld())).map((name) => [name, onNewWorld(name)]))
}

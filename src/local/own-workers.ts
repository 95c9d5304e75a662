import { createWriteStream, renameSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@temporalio/client'
import { type ActivityInterceptorsFactory, NativeConnection, Worker } from '@temporalio/worker'
import { failure } from '../api/failures.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import { lastPolls } from '../client/task-queue.ts'
import { routeToTemporal, workerOptions } from '../client/temporal-route.ts'
import type { Target } from '../core/model/spec.ts'
import type { Task } from '../core/model/task.ts'
import type { OwnLock } from '../ports/own-lock.ts'
import { ownBundle } from '../worker/bundle.ts'
import { createWorker } from '../worker/create-worker.ts'
import { installTelemetry } from '../worker/telemetry.ts'
import { accessOfCommand, type CommandContext } from './own-rights.ts'
import { POLL_MS } from './processes.ts'
import type { Signatures } from './signatures.ts'
import { createPrivateFolder, PRIVATE_FILE } from './state-folder.ts'

const MOST_LOG_BYTES = 10 * 1024 * 1024

export interface LocalContext extends CommandContext {
  readonly client: Client
  readonly folder: string
  /** Only for the local server. */
  readonly signatures?: Signatures | undefined
  /** Ends the command, which would otherwise wait forever for a worker that has stopped. */
  fail(error: Error): void
}

/** The workers that run inside a command. */
export class OwnWorkers {
  readonly #context: LocalContext
  readonly #connection: NativeConnection
  readonly #stops: (() => Promise<void>)[] = []

  private constructor(context: LocalContext, connection: NativeConnection) {
    this.#context = context
    this.#connection = connection
  }

  static async connect(context: LocalContext): Promise<OwnWorkers> {
    const config = accessOfCommand(context)
    // A replay must get the same times as on every other worker.
    process.env.TZ = 'UTC'
    installTelemetry(config, openLog(context.folder))
    const options = workerOptions(context.settings, await routeToTemporal(context.settings.address.value))
    return new OwnWorkers(context, await NativeConnection.connect(options))
  }

  /** Starts a worker for one target, and returns a function that stops it. Without a target, it runs no activity. */
  async start(taskQueue: string, target: Target | null, task?: Task, ownLock?: OwnLock): Promise<() => Promise<void>> {
    const { client, folder, fail } = this.#context
    const worker = await this.#create(taskQueue, target, task, ownLock)
    const running = worker.run().catch((cause: Error) => {
      const message = `the worker of this command stopped: ${cause.message}; read ${logIn(folder)}, then run the command again`
      fail(new NoderollError('noWorker', message, { cause }))
    })
    const isRunning = (): boolean => worker.getState() === 'RUNNING'
    const stop = (): Promise<void> => {
      if (isRunning()) worker.shutdown()
      return running
    }
    this.#stops.push(stop)
    while ((await lastPolls(client, taskQueue)).length === 0 && isRunning()) await sleep(POLL_MS)
    return stop
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.#stops.map((stop) => stop()))
  }

  async #create(
    taskQueue: string,
    onlyTarget: Target | null,
    task: Task | undefined,
    ownLock?: OwnLock,
  ): Promise<Worker> {
    const { address, namespace, uiAddress } = this.#context.settings
    const { signatures } = this.#context
    const {
      access,
      activitiesPerSecond,
      activitySlots,
      place,
      workflowBundle: codePath,
    } = accessOfCommand(this.#context, task)
    const workflowBundle = codePath === null ? await ownBundle() : { codePath }
    const common = { connection: this.#connection, namespace: namespace.value, taskQueue, workflowBundle }
    if (onlyTarget === null) return Worker.create(common)
    return createWorker({
      ...common,
      address: address.value,
      uiAddress: uiAddress?.value ?? null,
      access,
      onlyTarget,
      ...(signatures && {
        codec: signatures.checking,
        more: { interceptors: { activity: [onlyOwnWork(signatures)] } },
      }),
      ownLock,
      activitiesPerSecond,
      activitySlots,
      place,
    })
  }
}

function onlyOwnWork(signatures: Signatures): ActivityInterceptorsFactory {
  return ({ info: { workflowType, workflowExecution } }) => ({
    inbound: {
      execute: (input, next) =>
        signatures.allows(workflowType, workflowExecution?.workflowId ?? '')
          ? next(input)
          : Promise.reject(failure('NotAllowed', 'no command of the owner of this server has started this workflow')),
    },
  })
}

const logIn = (folder: string): string => join(folder, 'worker.log')

function openLog(folder: string): NodeJS.WritableStream {
  createPrivateFolder(folder)
  const path = logIn(folder)
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > MOST_LOG_BYTES) renameSync(path, `${path}.old`)
  // A log that cannot be written must not end a rollout.
  return createWriteStream(path, { flags: 'a', mode: PRIVATE_FILE }).on('error', () => undefined)
}

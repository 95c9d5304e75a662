import { createWriteStream, renameSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@temporalio/client'
import { NativeConnection, Worker } from '@temporalio/worker'
import type { ConnectionSettings, Sources } from '../client/connection-settings.js'
import { NoderollError } from '../client/noderoll-error.js'
import { lastPolls } from '../client/task-queue.js'
import { routeToTemporal, workerOptions } from '../client/temporal-route.js'
import type { Target } from '../core/model/spec.js'
import type { Task } from '../core/model/task.js'
import type { OwnLock } from '../ports/own-lock.js'
import { useSudoPassword } from '../providers/ssh/sudo/own-password.js'
import { sayProblems } from '../spec/say-problems.js'
import { ownBundle } from '../worker/bundle.js'
import { type WorkerConfig, workerConfig } from '../worker/config.js'
import { createWorker } from '../worker/create-worker.js'
import { installTelemetry } from '../worker/telemetry.js'
import { POLL_MS } from './processes.js'
import { createPrivateFolder, PRIVATE_FILE } from './state-folder.js'

const MOST_LOG_BYTES = 10 * 1024 * 1024

export interface LocalContext {
  readonly client: Client
  readonly settings: ConnectionSettings
  readonly sources: Sources
  readonly folder: string
  readonly sudoPassword?: string | null
  note(text: string): void
  /** Ends the command, which would otherwise wait forever for a worker that has stopped. */
  fail(error: Error): void
}

/** The workers that run inside a command. */
export class OwnWorkers {
  readonly #context: LocalContext
  readonly #config: WorkerConfig
  readonly #connection: NativeConnection
  readonly #stops: (() => Promise<void>)[] = []

  private constructor(context: LocalContext, config: WorkerConfig, connection: NativeConnection) {
    this.#context = context
    this.#config = config
    this.#connection = connection
  }

  static async connect(context: LocalContext): Promise<OwnWorkers> {
    const config = workerConfig(context.sources)
    if (!config.ok) {
      const { problems } = config
      throw new NoderollError('usage', `the settings are not valid: ${sayProblems(problems)}`, { problems })
    }
    if (context.sudoPassword) useSudoPassword(context.sudoPassword)
    // A replay must get the same times as on every other worker.
    process.env.TZ = 'UTC'
    installTelemetry(config.value, openLog(context.folder))
    const options = workerOptions(context.settings, await routeToTemporal(context.settings.address.value))
    return new OwnWorkers(context, config.value, await NativeConnection.connect(options))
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
    const { access, activitiesPerSecond, activitySlots, place, workflowBundle: codePath } = this.#config
    const workflowBundle = codePath === null ? await ownBundle() : { codePath }
    const common = { connection: this.#connection, namespace: namespace.value, taskQueue, workflowBundle }
    if (onlyTarget === null) return Worker.create(common)
    return createWorker({
      ...common,
      address: address.value,
      uiAddress: uiAddress?.value ?? null,
      // Any client of the Temporal server can send work, so the worker runs only the task that its user has named.
      access: { ...access, tasks: task === undefined ? [] : [task.path === null ? task.name : resolve(task.path)] },
      onlyTarget,
      ownLock,
      activitiesPerSecond,
      activitySlots,
      place,
    })
  }
}

const logIn = (folder: string): string => join(folder, 'worker.log')

function openLog(folder: string): NodeJS.WritableStream {
  createPrivateFolder(folder)
  const path = logIn(folder)
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > MOST_LOG_BYTES) renameSync(path, `${path}.old`)
  // A log that cannot be written must not end a rollout.
  return createWriteStream(path, { flags: 'a', mode: PRIVATE_FILE }).on('error', () => undefined)
}

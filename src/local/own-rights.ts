// What the steps that run inside a command may use.

import { resolve } from 'node:path'
import { checkRollout, checkTarget, type TargetRequest } from '../client/check-request.ts'
import type { ConnectionSettings, Sources } from '../client/connection-settings.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import type { Target } from '../core/model/spec.ts'
import type { Task } from '../core/model/task.ts'
import { useSudoPassword } from '../providers/ssh/sudo/own-password.ts'
import { sayProblems } from '../spec/say-problems.ts'
import { type WorkerConfig, workerConfig } from '../worker/config.ts'

export interface CommandContext {
  readonly settings: ConnectionSettings
  readonly sources: Sources
  readonly sudoPassword?: string | null
  readonly startsAtOnce?: boolean | undefined
  note(text: string): void
}

/** Any client of the Temporal server can send work, so a command runs only the task that its user has named. */
export function accessOfCommand({ sources, sudoPassword }: CommandContext, task?: Task): WorkerConfig {
  const config = workerConfig(sources)
  if (!config.ok) {
    const { problems } = config
    throw new NoderollError('usage', `the settings are not valid: ${sayProblems(problems)}`, { problems })
  }
  if (sudoPassword) useSudoPassword(sudoPassword)
  const tasks = task === undefined ? [] : [task.path === null ? task.name : resolve(task.path)]
  return { ...config.value, access: { ...config.value.access, tasks } }
}

export function targetOf(request: TargetRequest): Target {
  return checkRollout(checkTarget(request)).target
}

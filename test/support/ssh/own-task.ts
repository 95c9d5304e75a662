import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { RolloutEnd } from '../rollout/rollout-bed.ts'
import type { HostsBed } from './hosts-bed.ts'

type TaskOptions = Exclude<NonNullable<RolloutRequest['task']>, string>

const CHECK = 'if [ -e /etc/wanted ]; then echo current; else echo "outdated: /etc/wanted is missing"; fi'
const APPLY = 'touch /etc/wanted'

/** A user's small task, which creates a file. Its files have no mode bits, and each `apply` leaves a line on its host. */
export class OwnTask {
  readonly #ssh: HostsBed
  readonly path: string

  private constructor(ssh: HostsBed, path: string) {
    this.#ssh = ssh
    this.path = path
  }

  static async create(ssh: HostsBed, programs: Readonly<Record<string, string>> = {}): Promise<OwnTask> {
    const task = new OwnTask(ssh, await mkdtemp(join(tmpdir(), 'task-')))
    onTestFinished(() => rm(task.path, { recursive: true }))
    await task.write({ check: CHECK, apply: APPLY, ...programs })
    return task
  }

  /** The folder of the task on a host. */
  get onHost(): string {
    return `/var/lib/noderoll/tasks/${basename(this.path)}`
  }

  async write(programs: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, body] of Object.entries(programs)) {
      const note = name === 'apply' ? 'echo "$NODEROLL_CHANGE" >> /etc/applied\n' : ''
      // As an editor on Windows saves it.
      await writeFile(join(this.path, name), `\uFEFF#!/bin/sh\nset -e\n${note}${body}\n`.replaceAll('\n', '\r\n'))
    }
  }

  spec(changes: Partial<RolloutRequest> = {}, options: TaskOptions = {}): RolloutRequest {
    const spec = this.#ssh.spec({ task: { path: this.path, reboot: 'never', ...options }, ...changes })
    const { release: _, ...machines } = spec.machines
    return { ...spec, machines }
  }

  async roll(changes?: Partial<RolloutRequest>, options?: TaskOptions): Promise<RolloutEnd> {
    const { bed } = this.#ssh
    return bed.endOf(await bed.start(this.spec(changes, options)))
  }

  /** Returns how often `apply` has started on each host. */
  applied(): Promise<number[]> {
    const count = 'cat /etc/applied 2>/dev/null | wc -l'
    return Promise.all(this.#ssh.hosts.hosts.map(async (host) => Number(await host.run(count))))
  }
}
